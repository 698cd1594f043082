{{- /* The right to patch nodes/status is wide, so it exists only together with the policy that confines it. */}}
{{- $drivers := default list (.Values.guard).fencingDrivers }}
{{- range (include "k8-highlander.file" (list . "storage/drivers.yaml") | fromYaml).drivers }}
{{- if .exclusive }}{{ $drivers = append $drivers .name }}{{ end }}
{{- end }}
{{- if and (include "k8-highlander.onByDefault" (.Values.guard).moveVolumes) .Values.rbac.create (include "k8-highlander.onByDefault" (.Values.guard).admissionPolicy) (.Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy") }}
{{- $account := include "k8-highlander.serviceAccount" . }}
{{- $labels := include "k8-highlander.labels" . }}
{{- $role := printf "%s:%s:volumes" .Release.Namespace (include "k8-highlander.fullname" .) }}
{{- $policy := printf "%s.%s.volumes.highlander.plexobject.io" (include "k8-highlander.fullname" .) .Release.Namespace }}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: {{ $policy }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
      - apiGroups: [""]
        apiVersions: ["v1"]
        operations: ["UPDATE"]
        resources: ["nodes/status"]
  matchConditions:
    - name: by-the-controller
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ $account }}'
  variables:
    - name: before
      expression: dyn(oldObject.status).?volumesInUse.orValue([])
    - name: after
      expression: dyn(object.status).?volumesInUse.orValue([])
    - name: drivers
      expression: {{ toJson $drivers | quote }}
  validations:
    # An update of the status can also change the metadata.
    - expression: >-
        [[dyn(object.status), dyn(oldObject.status)], [dyn(object.metadata), dyn(oldObject.metadata)]].all(pair,
        pair.all(side, side.all(field, field in ['volumesInUse', 'managedFields']
        || (field in pair[0] && field in pair[1] && pair[0][field] == pair[1][field]))))
      message: Highlander's controller may change only a node's status.volumesInUse
      reason: Forbidden
    - expression: >-
        variables.after.all(volume, volume in variables.before) && variables.before.all(volume, volume in variables.after
        || variables.drivers.exists(driver, volume.startsWith('kubernetes.io/csi/' + driver + '^')))
      message: Highlander's controller may only remove volumes of guard.fencingDrivers and of known exclusive drivers from status.volumesInUse
      reason: Forbidden
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: {{ $policy }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  policyName: {{ $policy }}
  validationActions: ["Deny"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  {{- include "k8-highlander.rules" (dict "root" $ "role" "nodeStatus") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $role }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $role }}
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ .Release.Namespace }}
{{- end }}

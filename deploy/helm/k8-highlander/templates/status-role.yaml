{{- /*
Helm deletes the controllers' rights before they have stopped. This part of their role `write` outlasts an uninstall, so that they can still
mark each workload's status as unknown. A hook could do that too, but would fail the uninstall whenever its pod cannot start.
*/}}
{{- if include "k8-highlander.keepsStatusRole" . }}
{{- $name := printf "%s:%s:status" .Release.Namespace (include "k8-highlander.fullname" .) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
  labels:
    {{- include "k8-highlander.labels" . | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
rules:
  {{- include "k8-highlander.rules" (dict "root" $ "role" "status") }}
{{- /* The empty name stands for all namespaces. An upgrade deletes no kept binding, so one that is no longer wanted loses its subject instead. */}}
{{- $wanted := list "" }}
{{- $present := list "" }}
{{- if .Values.rbac.namespaces }}
{{- $wanted = include "k8-highlander.namespaces" . | fromYamlArray }}
{{- range (lookup "rbac.authorization.k8s.io/v1" "RoleBinding" "" "").items }}
{{- if and (eq .metadata.name $name) .subjects }}{{ $present = append $present .metadata.namespace }}{{ end }}
{{- end }}
{{- end }}
{{- range concat $wanted $present | uniq }}
{{- if not (and . (include "k8-highlander.terminating" (list $ .))) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ if . }}RoleBinding{{ else }}ClusterRoleBinding{{ end }}
metadata:
  name: {{ $name }}
  {{- with . }}
  namespace: {{ . }}
  {{- end }}
  labels:
    {{- include "k8-highlander.labels" $ | nindent 4 }}
  {{- if has . $wanted }}
  annotations:
    helm.sh/resource-policy: keep
subjects:
  - kind: ServiceAccount
    name: {{ include "k8-highlander.serviceAccount" $ }}
    namespace: {{ $.Release.Namespace }}
  {{- else }}
subjects: []
  {{- end }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The webhooks of the label highlander.plexobject.io/guard, for each group of controllers: docs/guard/label.md. */}}
{{- if include "k8-highlander.label" . }}
{{- $account := include "k8-highlander.serviceAccount" . }}
{{- $labels := include "k8-highlander.labels" . }}
{{- $certManager := ((.Values.guard).label).certManager }}
{{- $names := list }}
{{- range $group := include "k8-highlander.groups" . | fromYamlArray }}
{{- $service := include "k8-highlander.webhookService" $group }}
{{- $name := printf "%s.%s.highlander.plexobject.io" $service $.Release.Namespace }}
{{- $names = append $names $name }}
{{- $served := dict "matchLabels" (dict "kubernetes.io/metadata.name" $group.namespace) }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $service }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
spec:
  # The controllers keep the last label on those of them that respond. Readiness would depend on a leader, and outlast a lost node.
  publishNotReadyAddresses: true
  selector:
    {{- include "k8-highlander.selector" (dict "root" $ "group" $group) | nindent 4 }}
    highlander.plexobject.io/webhook: serving
  ports:
    - name: https-webhook
      port: 443
      targetPort: webhook
{{- range $text := regexSplit "\r?\n---\r?\n" (include "k8-highlander.file" (list $ "admission/label.yaml")) -1 }}
{{- $object := replace "label.highlander.plexobject.io" $name $text | fromYaml }}
{{- $_ := set $object.metadata "labels" (merge (fromYaml $labels) (default dict $object.metadata.labels)) }}
{{- range $webhook := $object.webhooks }}
{{- $_ := set $webhook "clientConfig" (dict "service" (dict "namespace" $.Release.Namespace "name" $service)) }}
{{- /* AKS would edit the namespaceSelector, and the next server-side apply would conflict with that. */}}
{{- $_ := set $object.metadata "annotations" (dict "admissions.enforcer/disabled" "true") }}
{{- if $certManager }}
{{- $_ := set $object.metadata.annotations "cert-manager.io/inject-ca-from" (printf "%s/%s" $.Release.Namespace $service) }}
{{- end }}
{{- if hasPrefix "workloads." $webhook.name }}
{{- $unlabelled := ternary (printf "request.namespace == '%s'" $group.namespace) "true" (not $.Values.allNamespaces) }}
{{- $own := printf "has(object.metadata.labels) && '%[1]s' in object.metadata.labels ? object.metadata.labels['%[1]s'] == '%[2]v' : %[3]s" "highlander.plexobject.io/tenant" $group.tenant $unlabelled }}
{{- $_ := set $webhook "matchConditions" (append $webhook.matchConditions (dict "name" "of-this-tenant" "expression" $own)) }}
{{- else if not $.Values.allNamespaces }}
{{- if hasPrefix "owners." $webhook.name }}
{{- /* Rejects the label where nobody serves it. It fails open, so that no other group's namespace depends on this one. */}}
{{- $elsewhere := dict "matchExpressions" (list (dict "key" "kubernetes.io/metadata.name" "operator" "NotIn" "values" (list $group.namespace))) }}
{{- $unserved := dict "name" "namespaces.guard.highlander.plexobject.io" "failurePolicy" "Ignore" "timeoutSeconds" 5 "namespaceSelector" $elsewhere }}
{{- $_ := set $object "webhooks" (append $object.webhooks (merge $unserved (deepCopy $webhook))) }}
{{- end }}
{{- $_ := set $webhook "namespaceSelector" $served }}
{{- end }}
{{- end }}
---
{{ toYaml $object }}
{{- end }}
{{- if $certManager }}
{{- include "k8-highlander.webhookCertificate" (dict "root" $ "service" $service) }}
{{- end }}
{{- end }}
{{- with include "k8-highlander.ownPriorityClass" . }}
---
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: {{ . }}
  labels:
    {{- $labels | nindent 4 }}
description: Labelled pods are created only while a Highlander controller runs.
value: 1000000000
# They are scheduled first after a cold start, but an upgrade evicts no program for them.
preemptionPolicy: Never
{{- end }}
{{- $role := printf "%s:%s:webhook" .Release.Namespace (include "k8-highlander.fullname" .) }}
{{- if .Values.rbac.create }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $role }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  # The template from which a labelled pod is made.
  - apiGroups: ["apps"]
    resources: ["replicasets", "controllerrevisions"]
    verbs: ["get"]
  {{- if not .Values.allNamespaces }}
  # Whether another group serves a namespace.
  - apiGroups: ["admissionregistration.k8s.io"]
    resources: ["mutatingwebhookconfigurations"]
    verbs: ["list"]
  {{- end }}
  {{- if not $certManager }}
  # Each controller publishes its CA.
  - apiGroups: ["admissionregistration.k8s.io"]
    resources: ["mutatingwebhookconfigurations", "validatingwebhookconfigurations"]
    resourceNames: {{ toJson $names }}
    verbs: ["get", "list", "watch", "patch"]
  {{- end }}
---
# To label the controllers that serve.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $role }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: ["pods"]
    verbs: ["patch"]
{{- range $kind := list "ClusterRole" "Role" }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ $kind }}Binding
metadata:
  name: {{ $role }}
  {{- if eq $kind "Role" }}
  namespace: {{ $.Release.Namespace }}
  {{- end }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: {{ $kind }}
  name: {{ $role }}
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
{{- end }}
{{- if not $certManager }}
{{- $policy := printf "%s.%s.ca-bundle.highlander.plexobject.io" (include "k8-highlander.fullname" .) .Release.Namespace }}
---
# Whoever may change a webhook's rules can read and change every object of the cluster.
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
      - apiGroups: ["admissionregistration.k8s.io"]
        apiVersions: ["v1"]
        operations: ["UPDATE"]
        resources: ["mutatingwebhookconfigurations", "validatingwebhookconfigurations"]
  matchConditions:
    - name: by-the-controller
      expression: request.userInfo.username == 'system:serviceaccount:{{ .Release.Namespace }}:{{ $account }}'
  variables:
    - name: before
      expression: dyn(oldObject).?webhooks.orValue([])
    - name: after
      expression: dyn(object).?webhooks.orValue([])
  validations:
    - expression: >-
        size(variables.after) == size(variables.before) && variables.after.all(now, variables.before.exists(old,
        [[now, old], [dyn(now.clientConfig), dyn(old.clientConfig)], [dyn(object.metadata), dyn(oldObject.metadata)]].all(pair,
        pair.all(side, side.all(field, field in ['clientConfig', 'caBundle', 'generation', 'managedFields']
        || (field in pair[0] && field in pair[1] && pair[0][field] == pair[1][field]))))))
      message: Highlander's controller may change only the caBundle of a webhook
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
{{- end }}
{{- end }}

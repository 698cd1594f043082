{{- $account := include "k8-highlander.serviceAccount" . }}
{{- $labels := include "k8-highlander.labels" . }}
{{- $cluster := printf "%s:%s" .Release.Namespace (include "k8-highlander.fullname" .) }}
{{- $moveVolumes := include "k8-highlander.onByDefault" (.Values.guard).moveVolumes }}
{{- if and .Values.serviceAccount.create (not (include "k8-highlander.foreign" (dict "root" $ "apiVersion" "v1" "kind" "ServiceAccount" "name" $account))) }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $account }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
  {{- $annotations := deepCopy (default dict .Values.serviceAccount.annotations) }}
  {{- if include "k8-highlander.keepsStatusRole" . }}{{ $_ := set $annotations "helm.sh/resource-policy" "keep" }}{{ end }}
  {{- with $annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- if .Values.rbac.create }}
---
# Read access in all namespaces, because a workload may have left objects in any of them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}:read
  labels:
    {{- $labels | nindent 4 }}
rules:
  {{- include "k8-highlander.rules" (dict "root" $ "role" "read") }}
---
# Write access. It excludes pods/status, which belongs to the kubelet.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}:write
  labels:
    {{- $labels | nindent 4 }}
rules:
  {{- include "k8-highlander.rules" (dict "root" $ "role" "write") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $cluster }}:read
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $cluster }}:read
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ .Release.Namespace }}
---
# To move controllers apart that a drain has left on one node.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $cluster }}:spread
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  {{- include "k8-highlander.rules" (dict "root" $ "role" "spread") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $cluster }}:spread
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $cluster }}:spread
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ .Release.Namespace }}
{{- if .Values.rbac.namespaces }}
---
# The queue of notifications, which no team may read.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $cluster }}:notifications
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  {{- include "k8-highlander.rules" (dict "root" $ "role" "notifications") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $cluster }}:notifications
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $cluster }}:notifications
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ .Release.Namespace }}
{{- range include "k8-highlander.namespaces" . | fromYamlArray }}
{{- if not (include "k8-highlander.terminating" (list $ .)) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $cluster }}:write
  namespace: {{ . }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $cluster }}:write
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
{{- end }}
{{- if $moveVolumes }}
---
# The kubelets' heartbeats, which show a lost node sooner than its condition does.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $cluster }}:heartbeats
  namespace: kube-node-lease
  labels:
    {{- $labels | nindent 4 }}
rules:
  {{- include "k8-highlander.rules" (dict "root" $ "role" "heartbeats") }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $cluster }}:heartbeats
  namespace: kube-node-lease
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $cluster }}:heartbeats
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- else }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $cluster }}:write
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $cluster }}:write
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- range $group := include "k8-highlander.groups" . | fromYamlArray }}
{{- if not (include "k8-highlander.terminating" (list $ $group.namespace)) }}
---
# The tenant's fence, which stores its highest epoch; the ConfigMap of operator commands (`highlander suspend`)
{{- if eq (include "k8-highlander.storageType" $) "lease" }}; its Lease{{ end }}.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $.Release.Namespace }}:{{ $group.name }}
  namespace: {{ $group.namespace }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  {{- include "k8-highlander.rules" (dict "root" $ "role" "tenant" "tenant" $group.tenant) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $.Release.Namespace }}:{{ $group.name }}
  namespace: {{ $group.namespace }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $.Release.Namespace }}:{{ $group.name }}
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
{{- end }}
{{- end }}

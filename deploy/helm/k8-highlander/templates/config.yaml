{{- range $group := include "k8-highlander.groups" . | fromYamlArray }}
---
# The controllers start only if this has the key of their namespace. Controllers of two namespaces would each elect a leader, so uninstall to change it.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "k8-highlander.namespacePin" (list $ $group) }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "k8-highlander.labels" $ | nindent 4 }}
immutable: true
data:
  namespace.{{ $group.namespace }}: {{ $group.namespace | quote }}
{{- if not $group.existingConfigMap }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $group.name }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "k8-highlander.labels" $ | nindent 4 }}
data:
  config.yaml: |
    {{- include "k8-highlander.settings" (dict "root" $ "group" $group) | nindent 4 }}
    workloads:
      {{- toYaml $group.workloads | nindent 6 }}
{{- end }}
{{- end }}
{{- if include "k8-highlander.storeSecret" . }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ include "k8-highlander.storeSecret" . }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- include "k8-highlander.labels" . | nindent 4 }}
type: Opaque
stringData:
  {{- with .Values.redis.password }}
  redis-password: {{ . | quote }}
  {{- end }}
  {{- with .Values.redis.sentinelPassword }}
  redis-sentinel-password: {{ . | quote }}
  {{- end }}
  {{- with .Values.redis.uri }}
  redis-uri: {{ . | quote }}
  {{- end }}
  {{- with .Values.databaseURL }}
  databaseURL: {{ . | quote }}
  {{- end }}
{{- end }}

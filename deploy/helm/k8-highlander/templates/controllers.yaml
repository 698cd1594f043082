{{- include "k8-highlander.check" . }}
{{- include "k8-highlander.checkNamespaces" . }}
{{- $raft := eq (include "k8-highlander.storageType" .) "raft" }}
{{- range $group := include "k8-highlander.groups" . | fromYamlArray }}
{{- $of := dict "root" $ "group" $group }}
---
apiVersion: apps/v1
kind: {{ ternary "StatefulSet" "Deployment" $raft }}
metadata:
  name: {{ $group.name }}
  namespace: {{ $.Release.Namespace }}
  labels:
    app: k8-highlander
    {{- include "k8-highlander.labels" $ | nindent 4 }}
spec:
  {{- /* Without their namespace the controllers cannot become ready, and `helm upgrade --wait` would fail for all tenants. */}}
  replicas: {{ if and $.Values.tenants (include "k8-highlander.terminating" (list $ $group.namespace)) }}0{{ else }}{{ include "k8-highlander.replicas" $ }}{{ end }}
  selector:
    matchLabels:
      {{- include "k8-highlander.selector" $of | nindent 6 }}
  {{- if $raft }}
  serviceName: {{ $group.name }}-raft
  # Pods start in parallel, because none becomes ready without a quorum.
  podManagementPolicy: Parallel
  # Gives a replaced member time to catch up before the next is replaced.
  minReadySeconds: 10
  {{- if $.Values.raft.persistence.enabled }}
  volumeClaimTemplates:
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: raft-log
      spec:
        accessModes: ["ReadWriteOnce"]
        {{- with $.Values.raft.persistence.storageClassName }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ $.Values.raft.persistence.size }}
  {{- end }}
  {{- else }}
  strategy:
    type: RollingUpdate
    # A new controller is ready before an old one stops.
    rollingUpdate:
      maxSurge: 1
      maxUnavailable: 0
  {{- end }}
  template:
    {{- include "k8-highlander.pod" $of | nindent 4 }}
{{- end }}

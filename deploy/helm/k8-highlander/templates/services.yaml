{{- range $group := include "k8-highlander.groups" . | fromYamlArray }}
{{- $of := dict "root" $ "group" $group }}
{{- if and (include "k8-highlander.consoleReachable" $) (not (include "k8-highlander.foreign" (dict "root" $ "apiVersion" "v1" "kind" "Service" "name" $group.name))) }}
---
# The console and the metrics of any of the controllers.
apiVersion: v1
kind: Service
metadata:
  name: {{ $group.name }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "k8-highlander.selector" $of | nindent 4 }}
    {{- include "k8-highlander.labels" $ | nindent 4 | replace (printf "\n    app.kubernetes.io/instance: %s" $.Release.Name) "" }}
  {{- with $.Values.console.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ $.Values.console.service.type }}
  # The pages poll, and each controller shows what it has seen itself.
  sessionAffinity: ClientIP
  selector:
    {{- include "k8-highlander.selector" $of | nindent 4 }}
  ports:
    - name: console
      port: {{ $.Values.console.port }}
      targetPort: console
{{- end }}
{{- if eq (include "k8-highlander.storageType" $) "raft" }}
---
# The headless Service for the Raft members' DNS names and discovery.
apiVersion: v1
kind: Service
metadata:
  name: {{ $group.name }}-raft
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "k8-highlander.labels" $ | nindent 4 }}
spec:
  clusterIP: None
  # Members must discover each other before they can elect a leader and become ready.
  publishNotReadyAddresses: true
  selector:
    {{- include "k8-highlander.selector" $of | nindent 4 }}
  ports:
    - name: raft
      port: {{ $.Values.raft.port }}
      targetPort: raft
{{- end }}
{{- end }}

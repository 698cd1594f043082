{{- range $group := include "k8-highlander.groups" . | fromYamlArray }}
{{- $of := dict "root" $ "group" $group }}
{{- if and $.Values.podDisruptionBudget.enabled (not (include "k8-highlander.foreign" (dict "root" $ "apiVersion" "policy/v1" "kind" "PodDisruptionBudget" "name" $group.name))) }}
---
# A drain evicts one controller at a time.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $group.name }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "k8-highlander.labels" $ | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      {{- include "k8-highlander.selector" $of | nindent 6 }}
{{- end }}
{{- if and $.Values.networkPolicy.enabled (not (include "k8-highlander.foreign" (dict "root" $ "apiVersion" "networking.k8s.io/v1" "kind" "NetworkPolicy" "name" $group.name))) }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ $group.name }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "k8-highlander.labels" $ | nindent 4 }}
spec:
  podSelector:
    matchLabels:
      {{- include "k8-highlander.selector" $of | nindent 6 }}
  policyTypes:
    - Ingress
    {{- if $.Values.networkPolicy.egress }}
    - Egress
    {{- end }}
  ingress:
    # Guarded pods of any namespace ask the controllers to be their witnesses. Requests are authenticated.
    - ports:
        - {port: 24816, protocol: UDP}
        - {port: 24816, protocol: TCP}
        {{- if $.Values.networkPolicy.istioAmbient }}
        - {port: 15008, protocol: TCP}
        {{- end }}
    {{- if include "k8-highlander.consoleReachable" $ }}
    - ports:
        - port: console
      {{- with $.Values.networkPolicy.consoleFrom }}
      from:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
    {{- if eq (include "k8-highlander.storageType" $) "raft" }}
    - ports:
        - port: raft
      from:
        - podSelector:
            matchLabels:
              {{- include "k8-highlander.selector" $of | nindent 14 }}
    {{- end }}
    {{- if include "k8-highlander.label" $ }}
    # The API server calls the label's webhooks, and the controllers probe each other's.
    - ports:
        - port: webhook
      {{- with $.Values.networkPolicy.webhookFrom }}
      from:
        - podSelector:
            matchLabels:
              {{- include "k8-highlander.selector" $of | nindent 14 }}
        {{- toYaml . | nindent 8 }}
      {{- end }}
    {{- end }}
  {{- with $.Values.networkPolicy.egress }}
  egress:
    # The leader asks witnesses before it frees a lease.
    - ports:
        - {port: 24816, protocol: UDP}
        - {port: 24816, protocol: TCP}
        {{- if $.Values.networkPolicy.istioAmbient }}
        - {port: 15008, protocol: TCP}
        {{- end }}
    {{- if include "k8-highlander.label" $ }}
    - ports:
        - port: webhook
      to:
        - podSelector:
            matchLabels:
              {{- include "k8-highlander.selector" $of | nindent 14 }}
    {{- end }}
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- end }}

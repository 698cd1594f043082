{{- $labels := include "k8-highlander.labels" . }}
{{- /* Without common tokens, each tenant is scraped with its own. */}}
{{- $commonTokens := include "k8-highlander.consoleSecret" . }}
{{- $scraped := list (dict "name" (include "k8-highlander.fullname" .)) }}
{{- if not $commonTokens }}{{ $scraped = include "k8-highlander.groups" . | fromYamlArray }}{{ end }}
{{- range $group := $scraped }}
{{- with $.Values.monitoring.serviceMonitor }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ $group.name }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  selector:
    matchLabels:
      app: k8-highlander
      app.kubernetes.io/instance: {{ $.Release.Name }}
      {{- with $group.tenant }}
      highlander.plexobject.io/controls: {{ quote . }}
      {{- end }}
  endpoints:
    - port: console
      path: /metrics
      interval: {{ .interval }}
      {{- if not $.Values.console.openMetrics }}
      authorization:
        credentials:
          name: {{ $commonTokens | default (printf "%s-console" $group.name) }}
          key: read
      {{- end }}
      {{- if $.Values.console.tls.existingSecret }}
      scheme: https
      tlsConfig:
        # Prometheus scrapes pod IPs, which the certificate does not name.
        insecureSkipVerify: true
      {{- end }}
      # Keeps a workload's own `namespace` label, which the Go controller's dashboards expect.
      honorLabels: true
      relabelings:
        - sourceLabels: [__meta_kubernetes_service_label_highlander_plexobject_io_controls]
          targetLabel: tenant
{{- end }}
{{- end }}
{{- end }}
{{- with .Values.monitoring.prometheusRule }}
{{- if .enabled }}
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ include "k8-highlander.fullname" $ }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
spec:
  {{- include "k8-highlander.file" (list $ "monitoring/alerts.yaml") | nindent 2 }}
{{- end }}
{{- end }}
{{- with .Values.monitoring.dashboard }}
{{- if .enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ include "k8-highlander.fullname" $ }}-dashboard
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
    {{- with .labels }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
data:
  k8-highlander.json: |
    {{- include "k8-highlander.file" (list $ "monitoring/dashboard.json") | nindent 4 }}
{{- end }}
{{- end }}

{{/* Not empty if the controllers serve the label's webhooks. Older clusters lack their match conditions and policies. */}}
{{- define "k8-highlander.label" -}}
{{- if semverCompare ">=1.30.0-0" .Capabilities.KubeVersion.Version }}{{ include "k8-highlander.onByDefault" ((.Values.guard).label).enabled }}{{ end }}
{{- end }}

{{- define "k8-highlander.webhookPort" -}}
{{- default 9443 ((.Values.guard).label).port }}
{{- end }}

{{/* The name of the PriorityClass that the chart creates for such controllers; empty if it creates none. */}}
{{- define "k8-highlander.ownPriorityClass" -}}
{{- if and (include "k8-highlander.label" .) (not .Values.priorityClassName) (include "k8-highlander.onByDefault" .Values.createPriorityClass) -}}
highlander.{{ .Release.Namespace }}.{{ include "k8-highlander.fullname" . }}
{{- end }}
{{- end }}

{{/* The name of a group's Service for them, in at most 63 characters. */}}
{{- define "k8-highlander.webhookService" -}}
{{- if gt (len .name) 55 }}{{ trunc 46 .name }}-{{ sha256sum .name | trunc 8 }}{{ else }}{{ .name }}{{ end }}-webhook
{{- end }}

{{/* cert-manager's objects for one Service. The CA outlives the certificate, so that a renewal does not change the caBundle. */}}
{{- define "k8-highlander.webhookCertificate" }}
{{- $ca := printf "%s-ca" .service }}
{{- $host := printf "%s.%s.svc" .service .root.Release.Namespace }}
{{- range list
  (dict "kind" "Issuer" "name" $ca "spec" (dict "selfSigned" dict))
  (dict "kind" "Certificate" "name" $ca "spec" (dict "isCA" true "commonName" "highlander-webhook-ca" "secretName" $ca "duration" "87600h" "issuerRef" (dict "name" $ca)))
  (dict "kind" "Issuer" "name" .service "spec" (dict "ca" (dict "secretName" $ca)))
  (dict "kind" "Certificate" "name" .service "spec" (dict "commonName" "highlander-webhook" "dnsNames" (list $host) "secretName" .service "issuerRef" (dict "name" .service))) }}
---
apiVersion: cert-manager.io/v1
kind: {{ .kind }}
metadata:
  name: {{ .name }}
  namespace: {{ $.root.Release.Namespace }}
  labels:
    {{- include "k8-highlander.labels" $.root | nindent 4 }}
spec:
  {{- toYaml .spec | nindent 2 }}
{{- end }}
{{- end }}

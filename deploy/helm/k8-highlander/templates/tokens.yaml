{{- if and (include "k8-highlander.consoleReachable" .) (not .Values.console.existingSecret) }}
{{- if not (include "k8-highlander.onByDefault" .Values.generateSecrets) }}
{{- fail "generateSecrets is false, but the console needs tokens: set console.existingSecret to a Secret with the keys read and operate, or console.bind to 127.0.0.1" }}
{{- end }}
{{- $secrets := compact (list (include "k8-highlander.consoleSecret" .)) }}
{{- if include "k8-highlander.tenantTokens" . }}
{{- range include "k8-highlander.groups" . | fromYamlArray }}{{ $secrets = append $secrets (printf "%s-console" .name) }}{{ end }}
{{- end }}
{{- range $secret := $secrets }}
{{- /* Generated at the install, and looked up by upgrades. */}}
{{- $there := lookup "v1" "Secret" $.Release.Namespace $secret }}
{{- $tokens := dict "read" (randAlphaNum 40 | b64enc) "operate" (randAlphaNum 40 | b64enc) }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $secret }}
  namespace: {{ $.Release.Namespace }}
  labels:
    {{- include "k8-highlander.labels" $ | nindent 4 }}
type: Opaque
data:
  {{- toYaml (get (default dict $there) "data" | default $tokens) | nindent 2 }}
{{- end }}
{{- end }}

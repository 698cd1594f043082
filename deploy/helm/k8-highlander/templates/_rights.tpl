{{/* The rules of one role in rights/controller.yaml. Takes root, role and, for the role "tenant", the tenant. */}}
{{- define "k8-highlander.rules" -}}
{{- $values := .root.Values }}
{{- $settings := dict "keepCrdsCurrent" $values.crds.keepCurrent "readConfigMaps" $values.rbac.readConfigMaps }}
{{- $_ := set $settings "moveVolumes" (include "k8-highlander.onByDefault" ($values.guard).moveVolumes) }}
{{- $_ := set $settings "guardTokens" (include "k8-highlander.onByDefault" $values.rbac.guardTokens) }}
{{- $_ := set $settings "label" (include "k8-highlander.label" .root) }}
{{- $_ := set $settings "leaseStore" (eq (include "k8-highlander.storageType" .root) "lease") }}
{{- $names := dict }}
{{- with .tenant }}
{{- $lock := printf "highlander-leader-lock:%s" . }}
{{- $_ := set $names "FENCE" (printf "highlander-fence-%s" (include "k8-highlander.namePart" .)) }}
{{- $_ := set $names "INTERVENTIONS" (printf "highlander-interventions-%s" (include "k8-highlander.namePart" .)) }}
{{- $_ := set $names "LEADER" (printf "%s-%s" (regexReplaceAll "[^a-z0-9]+" (lower $lock) "-" | trimSuffix "-") (sha256sum $lock | trunc 16)) }}
{{- end }}
{{- range get (include "k8-highlander.file" (list .root "rights/controller.yaml") | fromYaml) .role }}
{{- if or (not .when) (get $settings (toString .when)) }}
  # For {{ .for }}.
  - apiGroups: {{ toJson .rule.apiGroups }}
    resources: {{ toJson .rule.resources }}
    {{- with .rule.resourceNames }}
    resourceNames:
      {{- range . }}
      - {{ get $names . | default . }}
      {{- end }}
    {{- end }}
    verbs: {{ toJson .rule.verbs }}
{{- end }}
{{- end }}
{{- end }}

{{/* Not empty if an uninstall leaves the account and its right to write statuses: status-role.yaml. */}}
{{- define "k8-highlander.keepsStatusRole" -}}
{{- if .Values.rbac.create }}{{ include "k8-highlander.onByDefault" .Values.rbac.keepStatusRole }}{{ end }}
{{- end }}

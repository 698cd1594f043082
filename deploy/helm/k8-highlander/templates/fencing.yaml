{{- if and .Values.fencing.enabled (.Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy") }}
{{- /* The policies are cluster-wide and have fixed names: the first release owns them, and later releases skip them. */}}
{{- $there := lookup "admissionregistration.k8s.io/v1" "ValidatingAdmissionPolicy" "" "epoch.highlander.plexobject.io" }}
{{- $owner := printf "%s/%s" (dig "metadata" "annotations" "meta.helm.sh/release-namespace" "" $there) (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $there) }}
{{- $fence := regexSplit "\r?\n---\r?\n" (include "k8-highlander.file" (list . "fencing/fence-policy.yaml")) 2 }}
{{- if or (not $there) (eq $owner (printf "%s/%s" .Release.Namespace .Release.Name)) }}
{{ include "k8-highlander.file" (list . "fencing/epoch-policy.yaml") }}
---
{{ index $fence 0 }}
{{- end }}
{{- /* Each tenant's fence is in its namespace. */}}
{{- $bound := dict }}
{{- range $group := include "k8-highlander.groups" . | fromYamlArray }}
{{- if not (hasKey $bound $group.namespace) }}
{{- $_ := set $bound $group.namespace true }}
{{- $binding := index $fence 1 | fromYaml }}
{{- $_ := set $binding "metadata" (dict "name" (printf "fence.%s.%s.%s" $group.namespace $.Release.Name $.Release.Namespace)) }}
{{- $_ := set $binding.spec.paramRef "namespace" $group.namespace }}
---
{{ toYaml $binding }}
{{- end }}
{{- end }}
{{- end }}

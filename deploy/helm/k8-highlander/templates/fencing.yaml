{{- if and .Values.fencing.enabled (.Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy") }}
{{- $fence := regexSplit "\r?\n---\r?\n" (include "k8-highlander.file" (list . "fencing/fence-policy.yaml")) 2 }}
{{- include "k8-highlander.clusterWide" (list . (include "k8-highlander.file" (list . "fencing/epoch-policy.yaml"))) }}
{{- include "k8-highlander.clusterWide" (list . (first $fence)) }}
{{- $suffix := include "k8-highlander.copySuffix" (list . (first $fence)) }}
{{- /* Each tenant's fence is in its namespace. */}}
{{- $bound := dict }}
{{- range $group := include "k8-highlander.groups" . | fromYamlArray }}
{{- if not (hasKey $bound $group.namespace) }}
{{- $_ := set $bound $group.namespace true }}
{{- $binding := index $fence 1 | fromYaml }}
{{- $_ := set $binding "metadata" (dict "name" (printf "fence.%s.%s.%s" $group.namespace $.Release.Name $.Release.Namespace)) }}
{{- $_ := set $binding.spec "policyName" (print $binding.spec.policyName $suffix) }}
{{- $_ := set $binding.spec.paramRef "namespace" $group.namespace }}
---
{{ toYaml $binding }}
{{- end }}
{{- end }}
{{- end }}

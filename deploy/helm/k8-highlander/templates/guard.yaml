{{- /* These objects are cluster-wide and have fixed names: the first release owns them, and later releases skip them. */}}
{{- $release := printf "%s/%s" .Release.Namespace .Release.Name }}
{{- range $part := list
  (dict "value" (.Values.guard).admissionPolicy "file" "guard/agent-policy.yaml" "needs" "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy")
  (dict "value" (.Values.guard).flowSchema "file" "guard/flow-schema.yaml" "needs" "flowcontrol.apiserver.k8s.io/v1/FlowSchema") }}
{{- if include "k8-highlander.onByDefault" $part.value }}
{{- range $text := regexSplit "\r?\n---\r?\n" (include "k8-highlander.file" (list $ $part.file)) -1 }}
{{- if $.Capabilities.APIVersions.Has $part.needs }}
{{- $object := fromYaml $text }}
{{- $there := lookup $object.apiVersion $object.kind "" $object.metadata.name }}
{{- $owner := printf "%s/%s" (dig "metadata" "annotations" "meta.helm.sh/release-namespace" "" $there) (dig "metadata" "annotations" "meta.helm.sh/release-name" "" $there) }}
{{- if or (not $there) (eq $owner $release) }}
---
{{ $text }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

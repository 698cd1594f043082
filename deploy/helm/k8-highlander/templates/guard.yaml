{{- if and (include "k8-highlander.onByDefault" (.Values.guard).admissionPolicy) (.Capabilities.APIVersions.Has "admissionregistration.k8s.io/v1/ValidatingAdmissionPolicy") }}
{{- range list "guard/agent-policy.yaml" "guard/label-policy.yaml" }}
{{- include "k8-highlander.clusterWide" (list $ (include "k8-highlander.file" (list $ .))) }}
{{- end }}
{{- end }}
{{- if and (include "k8-highlander.onByDefault" (.Values.guard).flowSchema) (.Capabilities.APIVersions.Has "flowcontrol.apiserver.k8s.io/v1/FlowSchema") }}
{{- include "k8-highlander.clusterWide" (list . (include "k8-highlander.file" (list . "guard/flow-schema.yaml"))) }}
{{- end }}

{{- /* Adds workloads to Kubernetes' roles view, edit and admin. Only controllers write records and statuses. */}}
{{- if and .Values.rbac.create (include "k8-highlander.onByDefault" .Values.rbac.aggregate) }}
{{- $name := printf "%s:%s" .Release.Namespace (include "k8-highlander.fullname" .) }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}:aggregate-to-view
  labels:
    {{- include "k8-highlander.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadprocesses", "workloadcronjobs", "workloadservices", "workloadpersistents", "workloadrecords"]
    verbs: ["get", "list", "watch"]
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadservices/scale", "workloadpersistents/scale"]
    verbs: ["get"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}:aggregate-to-edit
  labels:
    {{- include "k8-highlander.labels" . | nindent 4 }}
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadprocesses", "workloadcronjobs", "workloadservices", "workloadpersistents"]
    verbs: ["create", "update", "patch", "delete", "deletecollection"]
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadservices/scale", "workloadpersistents/scale"]
    verbs: ["update", "patch"]
{{- end }}

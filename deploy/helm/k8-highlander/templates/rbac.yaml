{{- $account := include "k8-highlander.serviceAccount" . }}
{{- $labels := include "k8-highlander.labels" . }}
{{- $cluster := printf "%s:%s" .Release.Namespace (include "k8-highlander.fullname" .) }}
{{- $moveVolumes := include "k8-highlander.onByDefault" (.Values.guard).moveVolumes }}
{{- if and .Values.serviceAccount.create (not (include "k8-highlander.foreign" (dict "root" $ "apiVersion" "v1" "kind" "ServiceAccount" "name" $account))) }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $account }}
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
  {{- with .Values.serviceAccount.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}
{{- if .Values.rbac.create }}
---
# Read access in all namespaces, because a workload may have left objects in any of them.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}:read
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: ["pods", "services", "events"]
    verbs: ["list", "watch"]
  - apiGroups: ["apps"]
    resources: ["deployments", "statefulsets"]
    verbs: ["list", "watch"]
  - apiGroups: ["batch"]
    resources: ["cronjobs", "jobs"]
    verbs: ["list", "watch"]
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadprocesses", "workloadcronjobs", "workloadservices", "workloadpersistents", "workloadrecords"]
    verbs: ["list", "watch"]
  # For the console's page of shards.
  - apiGroups: ["shard.io"]
    resources: ["shardconfigs", "shardinstances"]
    verbs: ["list", "watch"]
  # Whether a node is lost, whether most are, and which could take its pod.
  - apiGroups: [""]
    resources: ["nodes"]
    verbs: ["get", "list"]
  # Whether a guarded pod shares its node with the only API server.
  - apiGroups: ["discovery.k8s.io"]
    resources: ["endpointslices"]
    resourceNames: ["kubernetes"]
    verbs: ["get"]
  # Whether a policy confines the pods that may request an agent's tokens.
  - apiGroups: ["admissionregistration.k8s.io"]
    resources: ["validatingadmissionpolicybindings"]
    resourceNames: ["token.guard.highlander.plexobject.io"]
    verbs: ["get"]
  # Whether a guarded pod's volume can follow it to another node.
  - apiGroups: [""]
    resources: ["persistentvolumes"]
    verbs: ["get"]
  {{- if $moveVolumes }}
  # To move a volume from a lost node: which node has it, and whether another pod there uses it.
  - apiGroups: ["storage.k8s.io"]
    resources: ["volumeattachments"]
    verbs: ["get", "list", "delete"]
  - apiGroups: [""]
    resources: ["persistentvolumeclaims"]
    verbs: ["get"]
  {{- end }}
  # To install and update Highlander's CRDs.
  - apiGroups: ["apiextensions.k8s.io"]
    resources: ["customresourcedefinitions"]
    resourceNames:
      - workloadprocesses.highlander.plexobject.io
      - workloadcronjobs.highlander.plexobject.io
      - workloadservices.highlander.plexobject.io
      - workloadpersistents.highlander.plexobject.io
      - workloadrecords.highlander.plexobject.io
      - shardconfigs.shard.io
      - shardinstances.shard.io
    verbs: ["get", "list", "watch"{{ if .Values.crds.keepCurrent }}, "update"{{ end }}]
  {{- if .Values.crds.keepCurrent }}
  # RBAC cannot restrict `create` by resourceNames.
  - apiGroups: ["apiextensions.k8s.io"]
    resources: ["customresourcedefinitions"]
    verbs: ["create"]
  {{- end }}
---
# Write access. It excludes pods/status, which belongs to the kubelet.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $cluster }}:write
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: ["pods"]
    verbs: ["get", "create", "patch", "delete"]
  # "update" is for older controllers, which still run during an upgrade or a rollback.
  - apiGroups: [""]
    resources: ["services"]
    verbs: ["get", "create", "update", "patch", "delete"]
  - apiGroups: ["apps"]
    resources: ["deployments", "statefulsets"]
    verbs: ["get", "create", "update", "patch", "delete"]
  - apiGroups: ["batch"]
    resources: ["cronjobs"]
    verbs: ["get", "create", "update", "patch", "delete"]
  - apiGroups: [""]
    resources: ["events"]
    verbs: ["get", "create", "patch"]
  # `highlander logs`, and the last lines of a crashed pod.
  - apiGroups: [""]
    resources: ["pods/log"]
    verbs: ["get"]
  # The leader starts, replaces and prunes the runs of cron jobs.
  - apiGroups: ["batch"]
    resources: ["jobs"]
    verbs: ["create", "patch", "delete"]
  - apiGroups: ["batch"]
    resources: ["cronjobs/status"]
    verbs: ["patch"]
  # Where OwnerReferencesPermissionEnforcement is on: a Job that blocks the deletion of its CronJob.
  - apiGroups: ["batch"]
    resources: ["cronjobs/finalizers"]
    verbs: ["update"]
  # To stop the old pods of a Deployment that gains or loses its guard, or whose tag has moved.
  - apiGroups: ["apps"]
    resources: ["replicasets"]
    verbs: ["list"]
  - apiGroups: ["apps"]
    resources: ["replicasets/scale"]
    verbs: ["patch"]
  {{- if include "k8-highlander.label" . }}
  # To end the back-off of a labelled Deployment whose pod is missing.
  - apiGroups: ["apps"]
    resources: ["replicasets"]
    verbs: ["patch"]
  {{- end }}
  # To expand the claims of persistent sets, and to replace one that was never bound.
  - apiGroups: [""]
    resources: ["persistentvolumeclaims"]
    verbs: ["get", "patch", "delete"]
  # For guarded workloads: their Leases, and an account for each agent. No Secret is read.
  - apiGroups: ["coordination.k8s.io"]
    resources: ["leases"]
    verbs: ["get", "list", "watch", "create", "update", "patch", "delete"]
  - apiGroups: [""]
    resources: ["serviceaccounts", "secrets"]
    verbs: ["create"]
  - apiGroups: ["rbac.authorization.k8s.io"]
    resources: ["roles"]
    verbs: ["create", "update"]
  - apiGroups: ["rbac.authorization.k8s.io"]
    resources: ["rolebindings"]
    verbs: ["create"]
  {{- if include "k8-highlander.onByDefault" .Values.rbac.guardTokens }}
  # To replace an agent's token after a change of the signing key, and to let it request its own: nobody can grant a right that they lack.
  - apiGroups: [""]
    resources: ["secrets"]
    verbs: ["delete"]
  - apiGroups: [""]
    resources: ["serviceaccounts/token"]
    verbs: ["create"]
  {{- end }}
  # For guard.prePull.
  - apiGroups: ["apps"]
    resources: ["daemonsets"]
    verbs: ["get", "create", "delete"]
  - apiGroups: [""]
    resources: ["limitranges"]
    verbs: ["list"]
  # To name the policy that keeps an agent from the API server.
  - apiGroups: ["networking.k8s.io"]
    resources: ["networkpolicies"]
    verbs: ["list"]
  {{- if .Values.rbac.readConfigMaps }}
  # For restartOnChange.
  - apiGroups: [""]
    resources: ["configmaps"]
    verbs: ["get"]
  {{- end }}
  # Completions, schedule positions and last exits.
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadrecords"]
    verbs: ["get", "create", "update", "delete"]
  # To write the epoch annotation, the finalizer and the status.
  - apiGroups: ["highlander.plexobject.io"]
    resources:
      - workloadprocesses
      - workloadprocesses/status
      - workloadcronjobs
      - workloadcronjobs/status
      - workloadservices
      - workloadservices/status
      - workloadpersistents
      - workloadpersistents/status
    verbs: ["patch"]
  # Where OwnerReferencesPermissionEnforcement is on: an object that blocks the deletion of its workload.
  - apiGroups: ["highlander.plexobject.io"]
    resources:
      - workloadprocesses/finalizers
      - workloadcronjobs/finalizers
      - workloadservices/finalizers
      - workloadpersistents/finalizers
    verbs: ["update"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $cluster }}:read
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $cluster }}:read
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ .Release.Namespace }}
---
# To move controllers apart that a drain has left on one node.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $cluster }}:spread
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: ["pods/eviction"]
    verbs: ["create"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $cluster }}:spread
  namespace: {{ .Release.Namespace }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $cluster }}:spread
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ .Release.Namespace }}
{{- if .Values.rbac.namespaces }}
{{- $namespaces := .Values.rbac.namespaces }}
{{- range include "k8-highlander.groups" . | fromYamlArray }}{{ $namespaces = append $namespaces .namespace }}{{ end }}
{{- range uniq $namespaces }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $cluster }}:write
  namespace: {{ . }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $cluster }}:write
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
{{- if $moveVolumes }}
---
# The kubelets' heartbeats, which show a lost node sooner than its condition does.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $cluster }}:heartbeats
  namespace: kube-node-lease
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: ["coordination.k8s.io"]
    resources: ["leases"]
    verbs: ["get", "list", "watch"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $cluster }}:heartbeats
  namespace: kube-node-lease
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $cluster }}:heartbeats
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- else }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $cluster }}:write
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $cluster }}:write
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ .Release.Namespace }}
{{- end }}
{{- range $group := include "k8-highlander.groups" . | fromYamlArray }}
---
# The tenant's fence, which stores its highest epoch; the ConfigMap of operator commands (`highlander suspend`)
{{- if eq (include "k8-highlander.storageType" $) "lease" }}; its Lease{{ end }}.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $.Release.Namespace }}:{{ $group.name }}
  namespace: {{ $group.namespace }}
  labels:
    {{- $labels | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: ["configmaps"]
    resourceNames: ["highlander-fence-{{ include "k8-highlander.namePart" $group.tenant }}"]
    verbs: ["get", "update"]
  - apiGroups: [""]
    resources: ["configmaps"]
    resourceNames: ["highlander-interventions-{{ include "k8-highlander.namePart" $group.tenant }}"]
    verbs: ["get", "list", "watch", "update"]
  # RBAC cannot restrict `create` by resourceNames.
  - apiGroups: [""]
    resources: ["configmaps"]
    verbs: ["create"]
  {{- if eq (include "k8-highlander.storageType" $) "lease" }}
  {{- $lock := printf "highlander-leader-lock:%s" $group.tenant }}
  - apiGroups: ["coordination.k8s.io"]
    resources: ["leases"]
    resourceNames: ["{{ regexReplaceAll "[^a-z0-9]+" (lower $lock) "-" | trimSuffix "-" }}-{{ sha256sum $lock | trunc 16 }}"]
    verbs: ["get", "list", "watch", "update"]
  - apiGroups: ["coordination.k8s.io"]
    resources: ["leases"]
    verbs: ["create"]
  {{- end }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $.Release.Namespace }}:{{ $group.name }}
  namespace: {{ $group.namespace }}
  labels:
    {{- $labels | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $.Release.Namespace }}:{{ $group.name }}
subjects:
  - kind: ServiceAccount
    name: {{ $account }}
    namespace: {{ $.Release.Namespace }}
{{- end }}
{{- end }}

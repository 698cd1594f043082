# What a controller does in the cluster, and no more. Raft itself needs nothing: the pods talk to each other.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: highlander
  namespace: highlander
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: highlander-controller
rules:
  # The pods of workloads, in whichever namespace these are. Not pods/status: that is the nodes'.
  - apiGroups: [""]
    resources: ["pods"]
    verbs: ["get", "list", "watch", "create", "patch", "delete"]
  # What the cluster's own controllers carry workloads out by: services, persistent sets, cron jobs.
  - apiGroups: [""]
    resources: ["services"]
    verbs: ["get", "list", "watch", "create", "patch", "delete"]
  - apiGroups: ["apps"]
    resources: ["deployments", "statefulsets"]
    verbs: ["get", "list", "watch", "create", "patch", "delete"]
  - apiGroups: ["batch"]
    resources: ["cronjobs"]
    verbs: ["get", "list", "watch", "create", "patch", "delete"]
  # The leader starts, replaces and prunes the runs of cron jobs.
  - apiGroups: ["batch"]
    resources: ["jobs"]
    verbs: ["list", "watch", "create", "patch", "delete"]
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
  # To expand the claims of persistent sets, and to replace one that was never bound.
  - apiGroups: [""]
    resources: ["persistentvolumeclaims"]
    verbs: ["get", "patch", "delete"]
  # For guard.prePull.
  - apiGroups: ["apps"]
    resources: ["daemonsets"]
    verbs: ["get", "create", "delete"]
  - apiGroups: [""]
    resources: ["limitranges"]
    verbs: ["list"]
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
  - apiGroups: [""]
    resources: ["secrets"]
    verbs: ["delete"]
  - apiGroups: [""]
    resources: ["serviceaccounts/token"]
    verbs: ["create"]
  - apiGroups: ["networking.k8s.io"]
    resources: ["networkpolicies"]
    verbs: ["list"]
  # Completions, schedule positions and last exits.
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadrecords"]
    verbs: ["get", "list", "watch", "create", "update", "delete"]
  # "highlander logs", and the last lines of a crashed pod.
  - apiGroups: [""]
    resources: ["pods/log"]
    verbs: ["get"]
  # Whether a node is lost, whether most are, and which could take its pod.
  - apiGroups: [""]
    resources: ["nodes"]
    verbs: ["get", "list"]
  # Whether a policy confines the pods that may request an agent's tokens.
  - apiGroups: ["admissionregistration.k8s.io"]
    resources: ["validatingadmissionpolicybindings"]
    resourceNames: ["token.guard.highlander.plexobject.io"]
    verbs: ["get"]
  # Whether a guarded pod's volume can follow it to another node.
  - apiGroups: [""]
    resources: ["persistentvolumes"]
    verbs: ["get"]
  # To move a volume from a lost node.
  - apiGroups: ["storage.k8s.io"]
    resources: ["volumeattachments"]
    verbs: ["get", "list", "delete"]
  # What it has to tell, and what the console shows.
  - apiGroups: [""]
    resources: ["events"]
    verbs: ["get", "list", "watch", "create", "patch"]
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadprocesses", "workloadservices", "workloadcronjobs", "workloadpersistents"]
    verbs: ["get", "list", "watch", "patch"]
  # For the console's page of shards.
  - apiGroups: ["shard.io"]
    resources: ["shardconfigs", "shardinstances"]
    verbs: ["list", "watch"]
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadprocesses/status", "workloadservices/status", "workloadcronjobs/status", "workloadpersistents/status"]
    verbs: ["patch"]
  # Where OwnerReferencesPermissionEnforcement is on: a pod that blocks the deletion of its workload.
  - apiGroups: ["highlander.plexobject.io"]
    resources: ["workloadprocesses/finalizers", "workloadservices/finalizers", "workloadcronjobs/finalizers", "workloadpersistents/finalizers"]
    verbs: ["update"]
  # Their definitions, which it brings with it. A name can't be demanded of a creation.
  - apiGroups: ["apiextensions.k8s.io"]
    resources: ["customresourcedefinitions"]
    verbs: ["create", "list", "watch"]
  - apiGroups: ["apiextensions.k8s.io"]
    resources: ["customresourcedefinitions"]
    resourceNames:
      - workloadprocesses.highlander.plexobject.io
      - workloadservices.highlander.plexobject.io
      - workloadcronjobs.highlander.plexobject.io
      - workloadpersistents.highlander.plexobject.io
      - workloadrecords.highlander.plexobject.io
      - shardconfigs.shard.io
      - shardinstances.shard.io
    verbs: ["get", "update"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: highlander-controller
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: highlander-controller
subjects:
  - kind: ServiceAccount
    name: highlander
    namespace: highlander
---
# The tenant's fence, which is in the namespace of workloads that name none: HIGHLANDER_NAMESPACE. The same as deploy/fencing/rbac.yaml.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: highlander-fence
  namespace: default
rules:
  - apiGroups: [""]
    resources: ["configmaps"]
    resourceNames: ["highlander-fence-default"]
    verbs: ["get", "update"]
  - apiGroups: [""]
    resources: ["configmaps"]
    verbs: ["create"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: highlander-fence
  namespace: default
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: highlander-fence
subjects:
  - kind: ServiceAccount
    name: highlander
    namespace: highlander
---
# What operators have told of workloads of the config file ("highlander suspend"): beside the fence. Without it nothing is started, as
# nobody could tell what is to stay stopped.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: highlander-interventions
  namespace: default
rules:
  - apiGroups: [""]
    resources: ["configmaps"]
    resourceNames: ["highlander-interventions-default"]
    verbs: ["get", "list", "watch", "update"]
  - apiGroups: [""]
    resources: ["configmaps"]
    verbs: ["create"]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: highlander-interventions
  namespace: default
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: highlander-interventions
subjects:
  - kind: ServiceAccount
    name: highlander
    namespace: highlander

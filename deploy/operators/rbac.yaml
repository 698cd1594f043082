# Rights for operators of which all replicas act (docs/shards/operators.md), beside those that they have already. Bind each to a service account, in the namespace of the
# ShardConfig with a RoleBinding, or everywhere with a ClusterRoleBinding.

# A replica of a Java operator: finds or makes its ShardConfig, and keeps its own ShardInstance.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: highlander-operator-replica
rules:
  - apiGroups: ["shard.io"]
    resources: ["shardconfigs"]
    verbs: ["get", "create"]
  - apiGroups: ["shard.io"]
    resources: ["shardinstances"]
    verbs: ["get", "list", "watch", "create"]
  - apiGroups: ["shard.io"]
    resources: ["shardinstances/status"]
    verbs: ["update"]
---
# Beside it, with a RoleBinding, if keyBy is a label or a path: each object in work is claimed by a ConfigMap.
# A ShardedReconciler also needs it to detect an object that kills replicas.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: highlander-operator-claims
rules:
  - apiGroups: [""]
    resources: ["configmaps"]
    verbs: ["list", "create", "update", "delete"]
---
# A replica of an operator in another language: keeps a Lease. That it may change the objects that it looks after, labels included, is its own affair.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: highlander-labelled-replica
rules:
  - apiGroups: ["coordination.k8s.io"]
    resources: ["leases"]
    verbs: ["get", "create", "update", "patch"]
---
# "highlander shards labels". Needs a ClusterRoleBinding, and a role of yours that lets it list, watch and patch the objects that are shared.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: highlander-shard-labels
rules:
  - apiGroups: ["shard.io"]
    resources: ["shardconfigs"]
    verbs: ["get"]
  # Those of the replicas, and in kube-system the one by which one of several of these processes acts.
  - apiGroups: ["coordination.k8s.io"]
    resources: ["leases"]
    verbs: ["get", "list", "watch", "create", "update", "patch", "delete"]
  # For a namespaceSelector.
  - apiGroups: [""]
    resources: ["namespaces"]
    verbs: ["get", "list", "watch"]
  # For --webhook.
  - apiGroups: ["admissionregistration.k8s.io"]
    resources: ["mutatingwebhookconfigurations"]
    verbs: ["get", "create", "update", "delete"]
---
# To be bound beside the role above, for example: config maps are shared.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: highlander-shard-labels-configmaps
rules:
  - apiGroups: [""]
    resources: ["configmaps"]
    verbs: ["get", "list", "watch", "patch"]

# The permissions that a controller needs for fencing, besides those for workloads. Bind them to its ServiceAccount.
#
# The API server reads the parameters of policies itself; a controller needs no right on policies or bindings and should have none.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: highlander-fence
  namespace: default
rules:
  # To raise the fence by compare-and-swap. RBAC cannot restrict `create` by resourceNames.
  - apiGroups: [""]
    resources: ["configmaps"]
    resourceNames: ["highlander-fence-default"]
    verbs: ["get", "update"]
  - apiGroups: [""]
    resources: ["configmaps"]
    verbs: ["create"]

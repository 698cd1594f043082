# What fencing needs of a controller's permissions, beside those for the workloads themselves. Bind it to the controller's account.
#
# The API server reads the parameters of policies itself; a controller needs no right on policies or bindings and should have none.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: highlander-fence
  namespace: default
rules:
  # To raise the fence: read, and replace what was read. A name can't be demanded of a creation.
  - apiGroups: [""]
    resources: ["configmaps"]
    resourceNames: ["highlander-fence-default"]
    verbs: ["get", "update"]
  - apiGroups: [""]
    resources: ["configmaps"]
    verbs: ["create"]

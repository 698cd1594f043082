# The fence of tenant `default`: the parameter of the fence policy. A controller creates it if it is missing.
#
# Without data on purpose: the controller writes `epoch` and `holder`, and applying this file again must not lower them.
apiVersion: v1
kind: ConfigMap
metadata:
  name: highlander-fence-default
  namespace: default
  labels:
    managed-by: k8-highlander
    highlander.plexobject.io/tenant: default
    highlander.plexobject.io/fence: "true"

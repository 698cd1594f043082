# What the controllers read from /etc/k8-highlander/config.yaml. What stands in the StatefulSet's environment wins over it.
# Workloads may stand here, or be made as custom resources; docs/controller/configuration.md has all keys.
cluster:
  name: default
workloads: {}

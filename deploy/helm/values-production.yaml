# Add this to the install command of docs/install.md: -f deploy/helm/values-production.yaml
# Three controllers are the default, and prefer different nodes and zones (docs/guard/machines.md).
replicaCount: 3

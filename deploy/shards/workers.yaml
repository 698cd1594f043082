# In each namespace with ShardConfigs: kubectl apply -n NAMESPACE -f deploy/shards/workers.yaml
# Nobody has a reason to connect to a worker: it asks the API server for everything. No policy blocks the kubelet's probes.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: shard-workers
spec:
  podSelector:
    matchExpressions:
      - key: shard.io/config
        operator: Exists
  policyTypes: ["Ingress"]
  ingress: []

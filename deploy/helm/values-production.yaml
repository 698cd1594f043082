# helm install k8-highlander deploy/helm/k8-highlander -f deploy/helm/values-production.yaml
# Three controllers are three witnesses (docs/witnesses.md), of which one may be lost together with the API server.
replicaCount: 3

# Preferred, so that a rolling update and a cluster without zones still find a node.
affinity:
  podAntiAffinity:
    preferredDuringSchedulingIgnoredDuringExecution:
      - weight: 100
        podAffinityTerm:
          topologyKey: kubernetes.io/hostname
          labelSelector: &controllers
            matchLabels: {app: k8-highlander}
      - weight: 100
        podAffinityTerm:
          topologyKey: topology.kubernetes.io/zone
          labelSelector: *controllers

# Copy this folder's two files beside a kustomization.yaml, list guard.yaml under its `transformers`, and run:
#   kustomize build --enable-alpha-plugins --enable-exec
apiVersion: highlander.plexobject.io/v1
kind: Inject
metadata:
  name: guard
  annotations:
    config.kubernetes.io/function: |
      exec: {path: ./highlander-inject}
spec:
  image: registry.example.com/team/k8-highlander:0.11.0-SNAPSHOT
  leaseDuration: 15s

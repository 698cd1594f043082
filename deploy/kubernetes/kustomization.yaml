# Everything for `kubectl apply -k deploy/kubernetes`, and the base of the folders in ../kustomize. Ownership is a Lease of the cluster.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespace.yaml
  - deployment.yaml
# Always of the same name: the controllers follow the workloads in it while they run.
generatorOptions:
  disableNameSuffixHash: true
configMapGenerator:
  - name: k8-highlander-config
    namespace: k8-highlander
    files:
      - config.yaml
images:
  - name: k8-highlander
    newTag: 0.11.0-SNAPSHOT

# What all variants have in common. It lacks the certificates: apply one of the folders beside this one.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - namespace.yaml
  - rbac.yaml
  - service.yaml
  - statefulset.yaml
  - disruption-budget.yaml
# Another content is another name, so that changing config.yaml rolls the pods.
configMapGenerator:
  - name: highlander-config
    namespace: highlander
    files:
      - config.yaml
images:
  - name: highlander
    newName: k8-highlander
    newTag: 0.11.0-SNAPSHOT

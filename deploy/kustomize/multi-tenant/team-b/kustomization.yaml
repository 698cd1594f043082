# For another tenant copy this folder, and write its name wherever team-b stands; the Lease's name ends with the first 16 digits of
#   printf 'highlander-leader-lock:team-b' | sha256sum
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../../../kubernetes
namespace: team-b
# Roles of the whole cluster need a name for each tenant.
nameSuffix: -team-b
patches:
  # The tenant's workloads are in this namespace, too, and "restricted" refuses any without a securityContext.
  - target:
      kind: Namespace
    patch: |-
      - op: replace
        path: /metadata/labels/pod-security.kubernetes.io~1enforce
        value: baseline
  - patch: |-
      apiVersion: apps/v1
      kind: Deployment
      metadata:
        name: k8-highlander
        namespace: k8-highlander
      spec:
        template:
          spec:
            containers:
              - name: controller
                env:
                  - name: HIGHLANDER_TENANT
                    value: team-b
                  - name: HIGHLANDER_NAMESPACE
                    value: team-b
  - target:
      kind: Role
      name: k8-highlander:k8-highlander
    patch: |-
      - op: replace
        path: /rules/0/resourceNames/0
        value: highlander-fence-team-b
      - op: replace
        path: /rules/1/resourceNames/0
        value: highlander-interventions-team-b
      - op: replace
        path: /rules/3/resourceNames/0
        value: highlander-leader-lock-team-b-c2dafa4addf28288

# The objects that an installation of the Go controller leaves, by their names. The Deployment has no replicas: its image is not at hand.
apiVersion: v1
kind: Namespace
metadata: {name: k8-highlander}
---
apiVersion: v1
kind: ServiceAccount
metadata: {name: k8-highlander, namespace: k8-highlander, annotations: {cloud-identity: must-stay}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: k8-highlander-crd-role}
rules:
  - {apiGroups: [highlander.plexobject.io], resources: ["*"], verbs: [get, list, watch]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: k8-highlander}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: k8-highlander-crd-role}
subjects: [{kind: ServiceAccount, name: k8-highlander, namespace: k8-highlander}]
---
apiVersion: v1
kind: Service
metadata: {name: k8-highlander, namespace: k8-highlander}
spec:
  selector: {app: k8-highlander}
  ports: [{name: http, port: 8080}]
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: k8-highlander, namespace: k8-highlander}
spec:
  podSelector: {matchLabels: {app: k8-highlander}}
  ingress: [{ports: [{port: 8080}]}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: k8-highlander, namespace: k8-highlander}
spec:
  replicas: 0
  selector: {matchLabels: {app: k8-highlander}}
  template:
    metadata: {labels: {app: k8-highlander}}
    spec:
      serviceAccountName: k8-highlander
      containers: [{name: controller, image: plexobject/k8-highlander}]
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: workloadprocesses.highlander.plexobject.io}
spec:
  group: highlander.plexobject.io
  scope: Namespaced
  names: {kind: WorkloadProcess, plural: workloadprocesses}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: workloadcronjobs.highlander.plexobject.io}
spec:
  group: highlander.plexobject.io
  scope: Namespaced
  names: {kind: WorkloadCronJob, plural: workloadcronjobs}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: workloadservices.highlander.plexobject.io}
spec:
  group: highlander.plexobject.io
  scope: Namespaced
  names: {kind: WorkloadService, plural: workloadservices}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}
---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: workloadpersistents.highlander.plexobject.io}
spec:
  group: highlander.plexobject.io
  scope: Namespaced
  names: {kind: WorkloadPersistent, plural: workloadpersistents}
  versions:
    - {name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object, x-kubernetes-preserve-unknown-fields: true}}}

apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: routes.metrics.test}
spec:
  versions:
    - schema:
        openAPIV3Schema:
          enum:
            - '!='
            - =
            - =~
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: r-state}
spec:
  replicas: 1
  strategy: {type: RollingUpdate}
  selector:
    matchLabels:      
      app.kubernetes.io/name: state
  template:
    metadata: {labels: {app.kubernetes.io/name: state}}
    spec:
      containers:
        - name: state
          image: registry.test/state:v2
          args: [--port=8080]
          livenessProbe: {httpGet: {httpHeaders: , path: /livez, port: 8080, scheme: HTTP}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: r-gateway}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app.kubernetes.io/name: gateway}}
  template:
    metadata: {labels: {app.kubernetes.io/name: gateway}}
    spec: {containers: [{name: gateway, image: "registry.test/gateway:v1"}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: r-metrics-server}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: metrics, app.kubernetes.io/component: server}}
  template:
    metadata: {labels: {app.kubernetes.io/name: metrics, app.kubernetes.io/component: server}}
    spec:
      containers:
        - {name: metrics-server-configmap-reload, image: "registry.test/reloader:1"}
        - {name: metrics-server, image: "registry.test/metrics:3"}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: r-alerts}
spec:
  replicas: 1
  minReadySeconds: 0
  selector: {matchLabels: {app.kubernetes.io/name: alerts}}
  template:
    metadata: {labels: {app.kubernetes.io/name: alerts}}
    spec:
      containers:
        - {name: alerts-configmap-reload, image: "registry.test/reloader:1"}
        - {name: alerts, image: "registry.test/alerts:v0", args: [--storage.path=/alerts]}
  volumeClaimTemplates: [{metadata: {name: storage}, spec: {accessModes: [ReadWriteOnce]}}]

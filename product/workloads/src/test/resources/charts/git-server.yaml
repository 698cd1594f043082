apiVersion: apps/v1
kind: Deployment
metadata: {name: r-git, annotations: }
spec:
  replicas: 1
  strategy: {type: RollingUpdate, rollingUpdate: {maxUnavailable: 0, maxSurge: 100%}}
  selector: {matchLabels: {app.kubernetes.io/name: git}}
  template:
    metadata: {labels: {app.kubernetes.io/name: git}}
    spec:
      initContainers:
        - {name: init-directories, image: "registry.test/git:1", command: [/init.sh], securityContext: {}}
      containers:
        - name: git
          image: registry.test/git:1
          ports: [{name: ssh, containerPort: 2222}, {name: http, containerPort: 3000}]
          livenessProbe: {tcpSocket: {port: http}, initialDelaySeconds: 200}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: r-git-indexer}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: git, component: indexer}}
  template:
    metadata: {labels: {app.kubernetes.io/name: git, component: indexer}}
    spec: {containers: [{name: indexer, image: "registry.test/git:1", args: [index]}]}
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: {name: r-git-indexer}
spec: {scaleTargetRef: {apiVersion: apps/v1, kind: Deployment, name: r-git-indexer}, maxReplicas: 4}

apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: r-builds
  labels:
    "app.kubernetes.io/name": 'builds'
    "app.kubernetes.io/name": 'builds'
  annotations:
spec:
  serviceName: r-builds
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/component: builds-controller}
  template:
    metadata:
      labels: {app.kubernetes.io/name: builds, app.kubernetes.io/component: builds-controller}
      annotations:
    spec:
      affinity:
      initContainers:
        - {name: init, image: "registry.test/builds:2", command: [sh, /config/apply.sh], resources: {limits: {cpu: 2000m, memory: 4096Mi}}}
      containers:
        - name: builds
          image: registry.test/builds:2
          args: ["--httpPort=8080"]
          lifecycle: {}
          ports: [{containerPort: 8080, name: http}, {containerPort: 50000, name: agent-listener}]
          startupProbe: {failureThreshold: 12, httpGet: {path: /login, port: http}, periodSeconds: 10}
          livenessProbe: {httpGet: {path: /login, port: http, httpHeaders: }, initialDelaySeconds: null}
          resources: {requests: {cpu: 0.05, memory: 256Mi}}
          volumeMounts: [{name: home, mountPath: /home}]
        - {name: config-reload, image: "registry.test/sidecar:1", resources: {}, volumeMounts: [{name: home, mountPath: /home}]}
      volumes: [{name: home, persistentVolumeClaim: {claimName: r-builds}}]

apiVersion: apps/v1
kind: DaemonSet
metadata: {name: r-node-exporter}
spec:
  selector: {matchLabels: {app: node-exporter}}
  template:
    metadata: {labels: {app: node-exporter}}
    spec: {hostPID: true, containers: [{name: exporter, image: "registry.test/exporter:1"}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: r-monitoring-server}
spec:
  replicas: 1
  strategy: {type: Recreate, rollingUpdate: null}
  selector: {matchLabels: {app.kubernetes.io/name: monitoring, app.kubernetes.io/component: server}}
  template:
    metadata: {labels: {app.kubernetes.io/name: monitoring, app.kubernetes.io/component: server}}
    spec:
      terminationGracePeriodSeconds: 300
      containers:
        - {name: monitoring-server-configmap-reload, image: "registry.test/reloader:1", args: [--watched-dir=/etc/config]}
        - name: monitoring-server
          image: registry.test/monitoring:3
          args: [--storage.retention.time=15d]
          ports: [{containerPort: 9090}]
          readinessProbe: {httpGet: {path: /-/ready, port: 9090, scheme: HTTP}, initialDelaySeconds: 30}
          volumeMounts: [{name: storage, mountPath: /data, subPath: ""}]
      volumes: [{name: storage, persistentVolumeClaim: {claimName: r-monitoring-server}}]
---
apiVersion: batch/v1
kind: CronJob
metadata: {name: r-monitoring-snapshot}
spec:
  schedule: "@daily"
  concurrencyPolicy: Forbid
  jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: snapshot, image: "registry.test/tools:1"}]}}}}

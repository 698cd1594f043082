apiVersion: apps/v1
kind: Deployment
metadata: {name: r-flows}
spec:
  replicas: 1
  strategy: {type: "Recreate"}
  selector: {matchLabels: &labels {app.kubernetes.io/name: flows, app.kubernetes.io/instance: r}}
  template:
    metadata: {labels: *labels}
    spec:
      containers:
        - name: flows
          image: registry.test/flows:1
          env: []
          lifecycle:
            {}
          livenessProbe: {httpGet: {path: /healthz, port: http}}
          ports: [{name: http, containerPort: 5678}]
      volumes: [{name: "data", emptyDir: {}}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: r-flows-worker}
spec:
  replicas: 1
  selector: {matchLabels: &labels {app.kubernetes.io/name: flows, app.kubernetes.io/instance: r, type: worker}}
  template:
    metadata: {labels: {<<: *labels, version: "1"}}
    spec: {containers: [{name: flows-worker, image: "registry.test/flows:1", command: [flows], args: [worker, "--concurrency=10"]}]}
---
apiVersion: v1
kind: Pod
metadata: {name: r-flows-test-connection, annotations: {"helm.sh/hook": test}}
spec: {restartPolicy: Never, containers: [{name: wget, image: registry.test/tools}]}

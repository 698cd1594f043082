---
# Source: dashboard/templates/service.yaml
apiVersion: v1
kind: Service
metadata: {name: r-dashboard, namespace: default}
spec:
  ports: [{name: service, port: 80, targetPort: dashboard}]
  selector: {app.kubernetes.io/name: dashboard, app.kubernetes.io/instance: r}
---
# Source: dashboard/templates/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: r-dashboard
  namespace: default
  labels: {app.kubernetes.io/name: dashboard, app.kubernetes.io/instance: r}
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: dashboard, app.kubernetes.io/instance: r}
  strategy: {type: RollingUpdate}
  template:
    metadata:
      labels: {app.kubernetes.io/name: dashboard, app.kubernetes.io/instance: r, app.kubernetes.io/version: "11.0"}
      annotations:
        checksum/config: 0e1234
        kubectl.kubernetes.io/default-container: dashboard
    spec:

      shareProcessNamespace: false
      securityContext: {fsGroup: 472, runAsNonRoot: true, runAsUser: 472}
      initContainers:
        - {name: chown, image: "registry.test/tools:1", command: [chown, -R, "472", /data], securityContext: {runAsUser: 0, runAsNonRoot: false}}
      containers:
        - {name: dashboard-sc, image: "registry.test/sidecar:1", env: [{name: METHOD, value: WATCH}]}
        - name: dashboard
          image: registry.test/dashboard:11.0
          ports: [{name: dashboard, containerPort: 3000}, {name: gossip, containerPort: 9094, protocol: UDP}]
          env:
            - {name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}
          livenessProbe: {httpGet: {path: /api/health, port: dashboard}, initialDelaySeconds: 60, timeoutSeconds: 30}
          readinessProbe: {httpGet: {path: /api/health, port: 3000}}
          volumeMounts: [{name: storage, mountPath: /data}]
      volumes: [{name: storage, emptyDir: {}}]
---
# Source: dashboard/templates/tests/test.yaml
apiVersion: v1
kind: Pod
metadata:
  name: r-dashboard-test
  labels: {app.kubernetes.io/name: dashboard, app.kubernetes.io/instance: r}
  annotations: {helm.sh/hook: test}
spec:
  restartPolicy: Never
  containers: [{name: test, image: "registry.test/tests:1"}]

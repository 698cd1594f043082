apiVersion: v1
kind: Service
metadata: {name: r-files}
spec:
  ports: [{port: 8080, targetPort: 80, name: http}]
  selector: {app.kubernetes.io/name: files, app.kubernetes.io/component: app}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: r-files}
spec:
  replicas: 1
  strategy: {type: Recreate}
  selector: {matchLabels: {app.kubernetes.io/name: files, app.kubernetes.io/component: app}}
  template:
    metadata: {labels: {app.kubernetes.io/name: files, app.kubernetes.io/component: app, r-cache-client: "true"}}
    spec:
      containers:
        - name: files
          image: registry.test/files:30-fpm
          resources:
            {}
          lifecycle: {postStart: {exec: {command: [/bin/sh, -c, "true"]}}}
          volumeMounts: [{name: main, mountPath: /var/www/, subPath: root}]
        - name: files-nginx
          image: registry.test/web:1
          ports: [{name: http, containerPort: 80}]
          readinessProbe: {httpGet: {path: /status, port: 80, httpHeaders: [{name: Host, value: "files.test"}]}}
          volumeMounts: [{name: main, mountPath: /var/www/, subPath: root}]
        - {name: files-cron, image: "registry.test/files:30-fpm", command: [/cron.sh]}
      volumes: [{name: main, emptyDir: }]
---
# Source: files/charts/sql/templates/primary/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: r-sql, namespace: "default"}
spec:
  replicas: 1
  podManagementPolicy: ""
  selector: {matchLabels: {app.kubernetes.io/name: sql}}
  template:
    metadata: {labels: {app.kubernetes.io/name: sql}}
    spec: {automountServiceAccountToken: false, containers: [{name: sql, image: "registry.test/sql:11"}]}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}}]

# With an alias or a nameOverride, no container is named after its object.
apiVersion: v1
kind: Service
metadata: {name: r-sessions-metrics}
spec: {ports: [{port: 9121, targetPort: metrics}], selector: {app.kubernetes.io/name: sessions}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: r-sessions-primary}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: sessions}}
  template:
    metadata: {labels: {app.kubernetes.io/name: sessions}}
    spec:
      containers:
        - {name: engine, image: "registry.test/cache:7", ports: [{name: cache, containerPort: 6379}]}
        - {name: metrics, image: "registry.test/exporter:1", ports: [{name: metrics, containerPort: 9121}]}
---
apiVersion: v1
kind: Service
metadata: {name: r-wiki}
spec: {ports: [{port: 80, targetPort: 4180}], selector: {app.kubernetes.io/name: wiki}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: r-wiki}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: wiki}}
  template:
    metadata: {labels: {app.kubernetes.io/name: wiki}}
    spec:
      containers:
        - {name: backup, image: "registry.test/backup:1", volumeMounts: [{name: data, mountPath: /data}]}
        - {name: oauth-proxy, image: "registry.test/proxy:7", ports: [{containerPort: 4180}]}
        - {name: server, image: "registry.test/wiki:2", volumeMounts: [{name: data, mountPath: /data}]}
      volumes: [{name: data, persistentVolumeClaim: {claimName: wiki}}]

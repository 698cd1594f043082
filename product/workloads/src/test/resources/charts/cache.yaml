apiVersion: apps/v1
kind: StatefulSet
metadata: {name: r-cache-primary}
spec:
  replicas: 1
  selector: {matchLabels: {app: cache, component: primary}}
  template:
    metadata: {labels: {app: cache, component: primary}}
    spec:
      containers:
        - name: cache
          image: registry.test/cache:7
          command: [/bin/bash]
          args: [-c, /scripts/start.sh]
          volumeMounts: [{name: scripts, mountPath: /scripts}]
      volumes: [{name: scripts, configMap: {name: scripts, defaultMode: 0755}}]
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: r-cache-replicas}
spec:
  replicas: 3
  selector: {matchLabels: {app: cache, component: replica}}
  template:
    metadata: {labels: {app: cache, component: replica}}
    spec: {containers: [{name: cache, image: "registry.test/cache:7"}]}
  volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}}]

apiVersion: v1
kind: Service
metadata: {name: r-home-editor}
spec: {ports: [{port: 12321}], selector: {app.kubernetes.io/name: home}}
---
apiVersion: v1
kind: Service
metadata: {name: r-home}
spec: {ports: [{port: 8080, targetPort: http}], selector: {app.kubernetes.io/name: home}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: r-home}
spec:
  replicas: 1
  selector: {matchLabels: {app.kubernetes.io/name: home}}
  template:
    metadata: {labels: {app.kubernetes.io/name: home}}
    spec:
      hostNetwork: true
      hostPID: false
      dnsPolicy: ClusterFirstWithHostNet
      containers:
        - {name: editor, image: "registry.test/editor:4", ports: [{containerPort: 12321}], volumeMounts: [{name: config, mountPath: /config}]}
        - name: app
          image: registry.test/home:2025.1
          securityContext: {privileged: true}
          ports: [{name: http, containerPort: 8123}]
          volumeMounts: [{name: config, mountPath: /config}]
  volumeClaimTemplates: [{metadata: {name: config}, spec: {accessModes: [ReadWriteOnce]}}]

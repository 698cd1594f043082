apiVersion: v1
kind: ConfigMap
metadata: {name: r-broker}
data:
  broker.conf: |
    listener 1883
    	allow_anonymous true
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: a-release-with-a-very-long-name-that-helm-cuts-at-63-characters}
spec:
  replicas: 1
  revisionHistoryLimit: 3
  selector:
    matchExpressions: [{key: app.kubernetes.io/name, operator: In, values: [broker]}]
  template:
    metadata: {labels: {app.kubernetes.io/name: broker}}
    spec:
      securityContext:
        {}
      containers:
        - {name: exporter, image: "registry.test/exporter:1", ports: [{containerPort: 9234}]}
        - name: broker
          image: "registry.test:5000/broker@sha256:cccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccccc"
          ports: [{name: mqtt, containerPort: 1883, protocol: TCP}]
          volumeMounts: [{name: config, mountPath: /config}]
      volumes: [{name: config, configMap: {name: r-broker}}]

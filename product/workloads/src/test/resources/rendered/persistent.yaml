---
apiVersion: "apps/v1"
kind: "StatefulSet"
metadata:
  labels:
    app: "message-queue"
    cluster-name: "primary"
    controller-id: "controller-1"
    highlander.plexobject.io/kind: "persistent"
    highlander.plexobject.io/tenant: "team-a"
    managed-by: "k8-highlander"
  name: "message-queue"
  namespace: "default"
spec:
  replicas: 2
  selector:
    matchLabels:
      app: "message-queue"
      highlander.plexobject.io/kind: "persistent"
  serviceName: "mq"
  template:
    metadata:
      labels:
        app: "message-queue"
        cluster-name: "primary"
        highlander.plexobject.io/kind: "persistent"
        highlander.plexobject.io/tenant: "team-a"
        managed-by: "k8-highlander"
    spec:
      containers:
      - image: "mq:1"
        livenessProbe:
          failureThreshold: 3
          httpGet:
            path: "/ready"
            port: 9443
          periodSeconds: 15
          timeoutSeconds: 5
        name: "main"
        ports:
        - containerPort: 1414
          name: "mq"
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: "/ready"
            port: 9443
          periodSeconds: 5
          timeoutSeconds: 5
        resources: {}
        startupProbe:
          failureThreshold: 300
          httpGet:
            path: "/ready"
            port: 9443
          periodSeconds: 1
          timeoutSeconds: 5
        volumeMounts:
        - mountPath: "/var/mqm"
          name: "data"
      - image: "backup:1"
        name: "backup"
        resources: {}
        volumeMounts:
        - mountPath: "/data"
          name: "data"
          readOnly: true
      restartPolicy: "Always"
      terminationGracePeriodSeconds: 30
  volumeClaimTemplates:
  - apiVersion: "v1"
    kind: "PersistentVolumeClaim"
    metadata:
      name: "data"
    spec:
      accessModes:
      - "ReadWriteOnce"
      resources:
        requests:
          storage: "10Gi"
      storageClassName: "fast"
---
apiVersion: "v1"
kind: "Service"
metadata:
  labels:
    app: "message-queue"
    cluster-name: "primary"
    controller-id: "controller-1"
    highlander.plexobject.io/kind: "persistent"
    highlander.plexobject.io/tenant: "team-a"
    managed-by: "k8-highlander"
  name: "mq"
  namespace: "default"
spec:
  clusterIP: "None"
  ports:
  - name: "mq"
    port: 1414
    targetPort: 1414
  selector:
    app: "message-queue"
    highlander.plexobject.io/kind: "persistent"

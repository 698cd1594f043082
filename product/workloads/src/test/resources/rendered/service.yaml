---
apiVersion: "apps/v1"
kind: "Deployment"
metadata:
  annotations:
    note: "hello"
  labels:
    app: "admin-api"
    cluster-name: "primary"
    controller-id: "controller-1"
    highlander.plexobject.io/kind: "service"
    highlander.plexobject.io/tenant: "team-a"
    managed-by: "k8-highlander"
    team: "data"
  name: "admin-api"
  namespace: "default"
spec:
  progressDeadlineSeconds: 120
  replicas: 1
  selector:
    matchLabels:
      app: "admin-api"
      highlander.plexobject.io/kind: "service"
  strategy:
    type: "Recreate"
  template:
    metadata:
      annotations:
        note: "hello"
      labels:
        app: "admin-api"
        cluster-name: "primary"
        highlander.plexobject.io/kind: "service"
        highlander.plexobject.io/tenant: "team-a"
        managed-by: "k8-highlander"
        team: "data"
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                app: "noisy"
            topologyKey: "kubernetes.io/hostname"
      containers:
      - env:
        - name: "LOG_LEVEL"
          value: "info"
        envFrom:
        - secretRef:
            name: "login"
        image: "mycompany/admin-api:1"
        livenessProbe:
          failureThreshold: 3
          httpGet:
            path: "/healthz"
            port: 8080
          periodSeconds: 15
          timeoutSeconds: 5
        name: "main"
        ports:
        - containerPort: 8080
          name: "http"
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: "/healthz"
            port: 8080
          periodSeconds: 5
          timeoutSeconds: 5
        resources: {}
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - "ALL"
          runAsNonRoot: true
        startupProbe:
          failureThreshold: 120
          httpGet:
            path: "/healthz"
            port: 8080
          periodSeconds: 1
          timeoutSeconds: 5
      imagePullSecrets:
      - name: "registry"
      restartPolicy: "Always"
      serviceAccountName: "robot"
      terminationGracePeriodSeconds: 30
      tolerations:
      - key: "dedicated"
        operator: "Exists"
---
apiVersion: "v1"
kind: "Service"
metadata:
  annotations:
    note: "hello"
  labels:
    app: "admin-api"
    cluster-name: "primary"
    controller-id: "controller-1"
    highlander.plexobject.io/kind: "service"
    highlander.plexobject.io/tenant: "team-a"
    managed-by: "k8-highlander"
    team: "data"
  name: "admin-api"
  namespace: "default"
spec:
  ports:
  - name: "http"
    port: 80
    targetPort: 8080
  selector:
    app: "admin-api"
    highlander.plexobject.io/kind: "service"

# What an ordinary chart renders for PostgreSQL. Database fills in the words with a dollar sign and braces.
apiVersion: v1
kind: Service
metadata: {name: postgres}
spec:
  selector: {app: postgres}
  ports: [{port: 5432}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: postgres
  labels: {"${label}": "true"}
spec:
  replicas: 1
  serviceName: postgres
  selector:
    matchLabels: {app: postgres}
  template:
    metadata:
      labels:
        app: postgres
        "${label}": "true"
        # ${podLabel}
    spec:
      securityContext: {runAsUser: 999, runAsGroup: 999, fsGroup: 999, fsGroupChangePolicy: OnRootMismatch}
      initContainers:
        - name: init
          image: ${image}
          command:
            - sh
            - -ec
            - |
              date >>/data/starts
              if [ ! -d /data/pg ]; then
                ${bin}/initdb --no-sync --auth trust --username app /data/pg
                echo 'host all all 10.0.0.0/8 trust' >>/data/pg/pg_hba.conf
                ${bin}/initdb --sync-only /data/pg
              fi
              chmod 700 /data/pg
          volumeMounts: [{name: data, mountPath: /data}]
      containers:
        - name: postgres
          image: ${image}
          command: ["${bin}/postgres", -D, /data/pg, -h, 0.0.0.0, -k, /tmp]
          ports: [{containerPort: 5432}]
          readinessProbe:
            exec:
              command: ["${bin}/pg_isready", -h, 127.0.0.1, -d, postgres]
            periodSeconds: 1
            timeoutSeconds: 5
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec:
        storageClassName: ${storageClass}
        accessModes: ["${accessMode}"]
        resources:
          requests: {storage: 256Mi}

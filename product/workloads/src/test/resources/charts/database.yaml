apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: r-database}
spec: {maxUnavailable: 1, selector: {matchLabels: {app.kubernetes.io/name: database}}}
---
apiVersion: v1
kind: Service
metadata: {name: r-database-hl, annotations: }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ports: [{name: tcp-sql, port: 5432, targetPort: tcp-sql, nodePort: null}]
  selector: {app.kubernetes.io/name: database}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: r-database}
spec:
  replicas: 1
  serviceName: r-database-hl
  updateStrategy: {rollingUpdate: {}, type: RollingUpdate}
  selector: {matchLabels: {app.kubernetes.io/name: database}}
  template:
    metadata: {name: r-database, labels: {app.kubernetes.io/name: database}}
    spec:
      automountServiceAccountToken: false
      affinity:
        podAffinity:

        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 1
              podAffinityTerm: {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app.kubernetes.io/name: database}}}
        nodeAffinity:

      securityContext: {fsGroup: 1001, supplementalGroups: [], sysctls: []}
      hostNetwork: false
      containers:
        - name: database
          image: registry.test/database:17
          securityContext: {readOnlyRootFilesystem: true, runAsUser: 1001, seLinuxOptions: {}, capabilities: {drop: [ALL]}}
          ports: [{name: tcp-sql, containerPort: 5432}]
          livenessProbe: {initialDelaySeconds: 30, exec: {command: [/bin/sh, -c, 'exec is_ready -U "admin" -p 5432']}}
          volumeMounts: [{name: data, mountPath: /data}]
        - {name: metrics, image: "registry.test/exporter:1", ports: [{name: http-metrics, containerPort: 9187}]}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 8Gi}}}

Pulled: registry.test/charts/identity:24.0.0
Digest: sha256:0123
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: r-identity}
spec: {maxUnavailable: 1, selector: {matchLabels: {app.kubernetes.io/name: identity}}}
---
apiVersion: v1
kind: Service
metadata: {name: r-identity-headless}
spec: {clusterIP: None, publishNotReadyAddresses: true, ports: [{port: 8080, targetPort: http}], selector: {app.kubernetes.io/name: identity}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: r-identity}
spec:
  replicas: 1
  podManagementPolicy: Parallel
  serviceName: r-identity-headless
  selector: {matchLabels: {app.kubernetes.io/name: identity}}
  template:
    metadata: {labels: {app.kubernetes.io/name: identity}}
    spec:
      enableServiceLinks: true
      initContainers: [{name: prepare-write-dirs, image: "registry.test/identity:26", command: [/bin/bash], args: [-ec, "cp -r /opt /tmp"]}]
      containers:
        - name: identity
          image: registry.test/identity:26@sha256:bbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbbb
          securityContext: {readOnlyRootFilesystem: true, runAsNonRoot: true, runAsUser: 1001, seLinuxOptions: null, seccompProfile: {type: RuntimeDefault}}
          envFrom: [{configMapRef: {name: r-identity-env}}]
          resources: {limits: {cpu: 750m, ephemeral-storage: 2Gi, memory: 768Mi}}
          ports: [{name: http, containerPort: 8080}, {name: discovery, containerPort: 7800}]
          livenessProbe: {initialDelaySeconds: 300, periodSeconds: 1, tcpSocket: {port: http}}
          readinessProbe: {httpGet: {path: /realms/main, port: http}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: r-postgres}
spec:
  replicas: 1
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector: {matchLabels: {app.kubernetes.io/name: postgres}}
  template:
    metadata: {labels: {app.kubernetes.io/name: postgres}}
    spec: {hostIPC: false, containers: [{name: postgres, image: "registry.test/postgres:17"}]}
  volumeClaimTemplates:
    - {apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: {accessModes: [ReadWriteOnce]}}

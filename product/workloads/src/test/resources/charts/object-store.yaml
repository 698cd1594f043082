apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: r-store}
spec: {accessModes: ["ReadWriteOnce"], resources: {requests: {storage: "500Gi"}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: r-store}
spec:
  strategy: {type: RollingUpdate, rollingUpdate: {maxSurge: 100%, maxUnavailable: 0}}
  replicas: 1
  selector: {matchLabels: {app: store, release: r}}
  template:
    metadata: {name: r-store, labels: {app: store, release: r}}
    spec:
      securityContext: {fsGroup: 1000, fsGroupChangePolicy: OnRootMismatch, runAsUser: 1000}
      containers:
        - name: store
          image: "registry.test/store:RELEASE.2024-12-18T13-15-44Z"
          command: ["/bin/sh", "-ce", "/entrypoint.sh serve /export --address :9000"]
          volumeMounts: [{name: export, mountPath: /export}]
      volumes: [{name: export, persistentVolumeClaim: {claimName: r-store}}]
---
apiVersion: batch/v1
kind: Job
metadata:
  name: r-store-post-job
  annotations: {"helm.sh/hook": "post-install,post-upgrade"}
spec:
  template:
    metadata: {labels: {app: store-job, release: r}}
    spec: {restartPolicy: OnFailure, containers: [{name: make-user, image: "registry.test/client:1"}]}

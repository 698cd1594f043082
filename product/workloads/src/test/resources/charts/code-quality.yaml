apiVersion: apps/v1
kind: StatefulSet
metadata: {name: r-quality}
spec:
  replicas: 1
  revisionHistoryLimit: 10
  selector: {matchLabels: {app: quality, release: r}}
  template:
    metadata: {labels: {app: quality, release: r}}
    spec:
      automountServiceAccountToken: false
      securityContext: {fsGroup: 0}
      initContainers:
        - {name: init-sysctl, image: "registry.test/quality:10", command: [/bin/bash, -e, /init.sh], securityContext: {privileged: true, runAsUser: 0}}
      containers:
        - name: quality
          image: registry.test/quality:10
          resources: {limits: {cpu: 800m, ephemeral-storage: 512000M, memory: 6144M}}
          ports: [{name: http, containerPort: 9000}]
          livenessProbe:
            exec:
              command:
                - sh
                - -c
                - |
                  wget --no-proxy -qO- --header="X-Passcode: $PASSCODE" "http://$(hostname -i):9000/liveness"
            initialDelaySeconds: 60
          startupProbe: {httpGet: {scheme: HTTP, path: /status, port: http}, initialDelaySeconds: 30, failureThreshold: 24}
      volumes: [{name: tmp, emptyDir: {}}]
---
apiVersion: batch/v1
kind: Job
metadata: {name: r-quality-change-password, annotations: {"helm.sh/hook": post-install}}
spec:
  template:
    metadata: {labels: {app: quality, release: r}}
    spec: {restartPolicy: OnFailure, containers: [{name: change, image: "registry.test/quality:10"}]}

# Each kind with the fewest fields, with a command instead of a script, and with every field of the release.
workloads:
  processes:
    - &least {name: least, image: "busybox:1.36", script: {commands: ["echo $$ $(date)"]}}
    - &command {name: command, image: "busybox:1.36", command: [run], args: [fast], terminationGracePeriod: 0s}
    - <<: &common
        name: most
        image: other:2
        script: {commands: [one, two], shell: /bin/bash}
        env: {B: a, A: b}
        envFrom: [{configMapRef: {name: settings}}, {prefix: DB_, secretRef: {name: login}}]
        resources: {cpuRequest: 10m, memoryRequest: 1Mi, cpuLimit: 20m, memoryLimit: 2Mi}
        configMaps: [settings]
        secrets: [login]
        labels: {team: a}
        annotations: {note: a}
        nodeSelector: {disk: ssd}
        restartPolicy: OnFailure
        ports: [{name: http, containerPort: 80, servicePort: 8080}, {name: admin, containerPort: 81}]
        sidecars:
          - name: side
            image: side:1
            command: [proxy]
            args: [--quiet]
            env: {C: d}
            resources: {cpuRequest: 5m}
            volumeMounts: [{name: settings, mountPath: /settings, readOnly: true}]
            securityContext: {runAsUser: 8}
        terminationGracePeriod: 7s
        securityContext: {runAsUser: 7, runAsGroup: 7, runAsNonRoot: true, readOnlyRootFilesystem: true}
        serviceAccountName: robot
        imagePullSecrets: [{name: registry}]
        tolerations: [{key: gpu, operator: Exists}]
        affinity:
          nodeAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
              nodeSelectorTerms: [{matchExpressions: [{key: zone, operator: Exists}]}]
      maxRestarts: 7
      nodeLossPolicy: replace
  cronJobs:
    - {<<: *least, schedule: "* * * * *"}
    - {<<: *command, schedule: "@daily", suspend: true}
    - {<<: *common, schedule: "5 * * * *", timeZone: Europe/Berlin, concurrencyPolicy: Replace}
  services:
    - {<<: *least, name: least-service, replicas: 1}
    - {<<: *command, name: command-service, suspend: true}
    - <<: *common
      name: most-service
      replicas: 3
      healthCheckPath: /health
      healthCheckPort: 81
      readinessTimeout: 7m
      updateStrategy: RollingUpdate
  persistentSets:
    - {<<: *least, name: least-set, replicas: 1}
    - {<<: *command, name: command-set, suspend: true}
    - <<: *common
      name: most-set
      replicas: 3
      healthCheckPath: /health
      serviceName: other
      persistentVolumes: [{name: data, mountPath: /data, storageClassName: fast, size: 1Gi}]

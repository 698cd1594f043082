# Each kind with the fewest fields, with a command instead of a script, with every field of 0.1.0, and with those that later releases added.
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
    - {<<: *command, name: guarded, guard: {leaseDuration: 20s, standbys: 1}}
    - &template
      name: template
      template:
        metadata: {labels: {team: a}}
        spec:
          priorityClassName: high
          initContainers: [{name: prepare, image: other:2}]
          containers:
            - name: server
              image: other:2
              command: [serve]
              lifecycle: {preStop: {exec: {command: [drain]}}}
              volumeMounts: [{name: scratch, mountPath: /scratch}]
          volumes: [{name: scratch, emptyDir: {}}]
    - <<: *command
      name: witnessed
      restartOnChange: true
      configMaps: [settings]
      guard: &guard
        enabled: true
        outageTolerance: 10m
        resources: {cpuRequest: 10m, memoryRequest: 64Mi, cpuLimit: 200m, memoryLimit: 128Mi}
    - {<<: *command, name: unwitnessed, guard: {outageTolerance: 0s}}
    - {<<: *command, name: unguarded, guard: {enabled: false}}
    - <<: *command
      name: whole-pod
      sidecars: [{name: writer, image: "side:1", command: [write]}, {name: proxy, image: "side:1", command: [proxy]}]
      guard: {passive: [proxy], prePull: true}
    - &host {name: host, user: shop, envFile: /etc/shop.env, workingDir: /srv, script: {commands: [one, two]}, resources: {cpuLimit: 500m, memoryLimit: 1Gi}}
    - {<<: *host, name: guarded-host, guard: {}}
    - {<<: *host, name: failover-host, failover: true, server: one}
    - {<<: *host, name: pinned-host, server: one, startAtBoot: true}
    - {<<: *host, name: once-host, maxRestarts: 0}
    - <<: *host
      name: probed-host
      livenessProbe: {exec: {command: [check]}}
      readinessProbe: {tcpSocket: {port: 80}}
      startupProbe: {httpGet: {port: 80}}
      lifecycle: {stopSignal: SIGQUIT, postStart: {exec: {command: [warm]}}}
    - {<<: *host, name: copied-host, copies: 2}
  cronJobs:
    - {<<: *least, schedule: "* * * * *"}
    - {<<: *command, schedule: "@daily", suspend: true}
    - {<<: *common, schedule: "5 * * * *", timeZone: Europe/Berlin, concurrencyPolicy: Replace}
    - <<: *template
      schedule: "@daily"
      guard: {}
      startingDeadlineSeconds: 60
      activeDeadlineSeconds: 600
      backoffLimit: 2
      successfulJobsHistoryLimit: 5
      failedJobsHistoryLimit: 4
    - {<<: *command, name: catching-up, schedule: "@hourly", catchUpPolicy: All, guard: *guard}
    - {<<: *least, name: grouped, schedule: "@hourly", concurrencyGroup: database, jitter: 5m, script: {strict: true, commands: ["a | b"]}}
    - {<<: *host, schedule: "@daily", backoffLimit: 2, retryDelay: 1m, parameters: {REGION: all}}
    - {<<: *host, name: concurrent-host, schedule: "@daily", concurrencyPolicy: Allow}
    - {<<: *host, name: failover-host, schedule: "@daily", failover: true, notifyOnOutput: true}
    - {<<: *host, name: concurrent-failover-host, schedule: "@daily", failover: true, concurrencyPolicy: Allow}
    - {<<: *host, name: manual-host, schedule: "@manual"}
  services:
    - {<<: *least, name: least-service, replicas: 1}
    - {<<: *command, name: command-service, replicas: 1, suspend: true}
    - <<: *common
      name: most-service
      replicas: 3
      healthCheckPath: /health
      healthCheckPort: 81
      readinessTimeout: 7m
      updateStrategy: RollingUpdate
    - {<<: *template, name: template-service, replicas: 1, guard: {standbys: 2}, ports: [{name: http, containerPort: 80}]}
    - {<<: *command, name: witnessed-service, replicas: 1, restartOnChange: true, configMaps: [settings], guard: *guard}
  persistentSets:
    - {<<: *least, name: least-set, replicas: 1}
    - {<<: *command, name: command-set, replicas: 1, suspend: true}
    - <<: *common
      name: most-set
      replicas: 3
      healthCheckPath: /health
      serviceName: other
      persistentVolumes: [{name: data, mountPath: /data, storageClassName: fast, size: 1Gi}]
    - {<<: *template, name: template-set, replicas: 2, guard: {}}
    - {<<: *command, name: witnessed-set, replicas: 1, restartOnChange: true, configMaps: [settings], guard: *guard}

---
apiVersion: "batch/v1"
kind: "CronJob"
metadata:
  labels:
    app: "daily-report"
    cluster-name: "primary"
    controller-id: "controller-1"
    highlander.plexobject.io/kind: "cronjob"
    highlander.plexobject.io/tenant: "team-a"
    managed-by: "k8-highlander"
  name: "daily-report"
  namespace: "default"
spec:
  concurrencyPolicy: "Forbid"
  jobTemplate:
    metadata:
      labels:
        app: "daily-report"
        cluster-name: "primary"
        highlander.plexobject.io/kind: "cronjob"
        highlander.plexobject.io/tenant: "team-a"
        managed-by: "k8-highlander"
    spec:
      podReplacementPolicy: "Failed"
      template:
        metadata:
          labels:
            app: "daily-report"
            cluster-name: "primary"
            highlander.plexobject.io/kind: "cronjob"
            highlander.plexobject.io/tenant: "team-a"
            managed-by: "k8-highlander"
        spec:
          containers:
          - args:
            - "-c"
            - |
              set -e
              /app/report
            command:
            - "/bin/sh"
            image: "report:1"
            name: "main"
            resources: {}
            volumeMounts:
            - mountPath: "/etc/config/settings"
              name: "config-0"
              readOnly: true
          restartPolicy: "OnFailure"
          terminationGracePeriodSeconds: 30
          volumes:
          - configMap:
              name: "settings"
            name: "config-0"
  schedule: "0 0 * * *"
  suspend: false
  timeZone: "Europe/Berlin"

# The guide's workloads as version 0.7.0 declared them.
apiVersion: highlander.plexobject.io/v1
kind: WorkloadProcess
metadata: {name: worker}
spec:
  command: [/srv/shop/worker]
  user: www-data
  restartPolicy: Always
  guard: {leaseDuration: 30s}
---
apiVersion: highlander.plexobject.io/v1
kind: WorkloadCronJob
metadata: {name: invoices}
spec:
  schedule: "* * * * *"
  timeZone: UTC
  command: [/srv/shop/send-invoices]
  user: www-data
  backoffLimit: 0
  guard: {leaseDuration: 30s}
---
apiVersion: highlander.plexobject.io/v1
kind: WorkloadCronJob
metadata: {name: disk-report}
spec:
  schedule: "30 4 * * *"
  timeZone: UTC
  command: [df, -h, /]
  nodeSelector: {kubernetes.io/hostname: one}

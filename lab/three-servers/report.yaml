# A job that prefers the hardened server, and has no retry.
apiVersion: highlander.plexobject.io/v1
kind: WorkloadCronJob
metadata:
  name: report
spec:
  schedule: "@yearly"
  command: [/srv/shop/report]
  user: www-data
  backoffLimit: 0
  failover: true
  server: two

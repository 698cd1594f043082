# A worker that prefers one server. The script replaces the words in capitals.
apiVersion: highlander.plexobject.io/v1
kind: WorkloadProcess
metadata:
  name: NAME
spec:
  command: [/srv/shop/worker, NAME]
  user: www-data
  restartPolicy: Always
  failover: true
  server: SERVER

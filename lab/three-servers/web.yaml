# A Service whose only pod is on server three.
apiVersion: v1
kind: Pod
metadata: {name: web, labels: {app: web}}
spec:
  nodeName: three
  containers:
    - name: main
      image: host
      command: [/usr/sbin/nginx, -c, /shared/nginx.conf]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  clusterIP: 10.96.0.80
  selector: {app: web}
  ports: [{port: 80, targetPort: 8001}]

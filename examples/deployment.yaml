# Kubernetes' own objects, in the cluster of ./highlander up --runtime process: kubectl apply -f examples/deployment.yaml
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector:
    matchLabels: {app: web}
  template:
    metadata:
      labels: {app: web}
    spec:
      terminationGracePeriodSeconds: 2
      containers:
        - name: main
          image: python:3.13-alpine        # as a process of this machine it needs python3
          command: [sh, -c, "echo 'hello from the cluster' > /www/index.html; exec python3 -m http.server 8098 --directory /www"]
          ports: [{name: http, containerPort: 8098}]
          readinessProbe: {httpGet: {path: /, port: http}, periodSeconds: 1}
          volumeMounts: [{name: www, mountPath: /www}]
      volumes: [{name: www, emptyDir: {}}]
---
apiVersion: v1
kind: Service
metadata: {name: web}
spec:
  selector: {app: web}
  ports: [{port: 80, targetPort: http}]

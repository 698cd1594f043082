---
# Source: vault/templates/ingress.yaml
---

---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: r-vault, namespace: default}
spec:
  serviceName: vault
  replicas: 1
  selector: {matchLabels: {app.kubernetes.io/component: vault}}
  template:
    metadata:
      labels: {app.kubernetes.io/component: vault}
    spec:
      tolerations:
      nodeSelector:
      initContainers:
      containers:
        - image: registry.test/vault:1.32@sha256:1111111111111111111111111111111111111111111111111111111111111111
          name: vault
          envFrom: [{configMapRef: {name: r-vault}}]
          env:
          volumeMounts:
          resources:
          lifecycle: {preStop: , postStart: }
          readinessProbe: {httpGet: {path: /alive, port: http}, initialDelaySeconds: 5}
          ports: [{containerPort: 8080, name: http}]
      volumes:
  volumeClaimTemplates:

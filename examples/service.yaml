# A service of which there is one pod, also while it is updated:
#
#   kubectl apply -f examples/service.yaml
#   kubectl wait --for=condition=Healthy wls/board
#   kubectl get wls,deployments,services -l app=board
#   kubectl scale wls/board --replicas=2     # by its custom resource: the deployment alone would be put back
#   kubectl delete -f examples/service.yaml
#
# It answers on port 8099; with `./highlander up --runtime process` that is a port of this machine: curl localhost:8099
apiVersion: highlander.plexobject.io/v1
kind: WorkloadService
metadata:
  name: board
spec:
  image: python:3.13-alpine
  replicas: 1
  script:
    commands:
      - mkdir -p /tmp/board && cd /tmp/board
      - date '+up since %T' > index.html
      - exec python3 -m http.server 8099
  ports:
    - name: http
      containerPort: 8099
      servicePort: 80
  healthCheckPath: /
  readinessTimeout: 1m
  gracePeriod: 2s
  resources:
    cpuRequest: 10m
    memoryRequest: 32Mi

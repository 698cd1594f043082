# A service with a name and a volume of its own for each pod:
#
#   kubectl apply -f examples/persistent.yaml
#   kubectl get wlper,statefulsets,persistentvolumeclaims -l app=diary
#   kubectl delete pod diary-0 && sleep 5 && kubectl logs diary-0    # it remembers
#   kubectl delete -f examples/persistent.yaml                       # the claim stays, and what was written
apiVersion: highlander.plexobject.io/v1
kind: WorkloadPersistent
metadata:
  name: diary
spec:
  image: busybox:1.36
  replicas: 1
  script:
    commands:
      - date '+%F %T began' >> /var/diary/entries
      - cat /var/diary/entries
      - while true; do sleep 5; done
  persistentVolumes:
    - name: pages
      mountPath: /var/diary
      size: 10Mi
  gracePeriod: 2s
  resources:
    cpuRequest: 10m
    memoryRequest: 8Mi

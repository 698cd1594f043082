# A singleton process as a custom resource:
#
#   kubectl apply -f examples/process.yaml
#   kubectl get wlp            # ACTIVE and HEALTHY, with -o wide its pod and restarts
#   kubectl logs -f ticker-pod
#   kubectl delete -f examples/process.yaml
#
# Change anything and apply again: the old pod ends first, then the new one starts.
apiVersion: highlander.plexobject.io/v1
kind: WorkloadProcess
metadata:
  name: ticker
spec:
  image: busybox:1.36            # under `highlander up` without Docker, leave it out
  script:
    commands:
      - echo "ticking every $EVERY seconds"
      - while true; do date '+%T tick'; sleep "$EVERY"; done
  env:
    EVERY: "2"
  resources:
    cpuRequest: 10m
    memoryRequest: 8Mi
  restartPolicy: Always
  gracePeriod: 5s

# A process that holds a lease itself, with a standby that waits to take over (docs/guard/guard.md):
#
#   kubectl apply -f examples/guard.yaml
#   highlander switchover primary
#   highlander logs primary
apiVersion: highlander.plexobject.io/v1
kind: WorkloadProcess
metadata:
  name: primary
spec:
  image: busybox:1.36
  guard:
    leaseDuration: 15s
    standbys: 1
  script:
    commands:
      - while true; do echo "$HOSTNAME works with epoch $HIGHLANDER_EPOCH"; sleep 2; done

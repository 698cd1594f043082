# A cron job whose runs never overlap. It is a host program of `highlander up`; on Kubernetes, add `image: busybox:1.36`.
#
#   kubectl apply -f examples/cronjob.yaml
#   kubectl get wlc -o wide    # its schedule, and when it last ran
#   kubectl logs -l app=tidy --tail=3
#   kubectl patch wlc tidy --type merge -p '{"spec":{"suspend":true}}'
#   kubectl delete -f examples/cronjob.yaml
apiVersion: highlander.plexobject.io/v1
kind: WorkloadCronJob
metadata:
  name: tidy
spec:
  schedule: "* * * * *"          # each minute
  timeZone: Europe/Berlin        # the controller's if left out
  script:
    commands:
      - date '+%T tidying up'
      - sleep 5
      - date '+%T done'
  resources:
    cpuRequest: 10m
    memoryRequest: 8Mi

# One workload of each kind in a configuration file: ./highlander up --config examples/all-kinds.yaml
# Its images need Docker. Without it, add `--runtime process`, which runs their commands on this machine.
#
# Edits apply a second after you save, and affect only the changed workloads. An invalid file is reported and ignored.

cluster:
  name: all-kinds

workloads:
  processes:                       # one pod, which Highlander looks after itself
    - name: heartbeat
      image: busybox:1.36
      script:
        commands: ["while true; do date '+%T beat'; sleep 5; done"]
      maxRestarts: -1              # after a failure it is brought back, however often
      nodeLossPolicy: wait         # if its node is silent, nobody can know whether it still runs: see docs/controller/workloads.md
      terminationGracePeriod: 2s

  cronJobs:                        # a CronJob that never runs twice at once
    - name: tidy
      image: busybox:1.36
      schedule: "* * * * *"
      script:
        commands: ["date '+%T tidying up'", "sleep 5"]

  services:                        # a Deployment and a Service in front of it
    - name: board
      image: python:3.13-alpine
      replicas: 1                  # one, also while it is updated
      script:
        commands: ["mkdir -p /tmp/board && cd /tmp/board", "date '+up since %T' > index.html", "exec python3 -m http.server 8099"]
      ports:
        - {name: http, containerPort: 8099, servicePort: 80}
      healthCheckPath: /
      readinessTimeout: 1m
      terminationGracePeriod: 2s

  persistentSets:                  # a StatefulSet with a claim for each pod, and a Service that names them
    - name: diary
      image: busybox:1.36
      replicas: 1
      script:
        commands: ["date '+%F %T began' >> /var/diary/entries", "cat /var/diary/entries", "while true; do sleep 5; done"]
      persistentVolumes:
        - {name: pages, mountPath: /var/diary, size: 10Mi}
      terminationGracePeriod: 2s

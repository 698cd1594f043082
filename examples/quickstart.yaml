# What `./highlander up` runs when it is given no other file: one controller, one node on this machine, two processes of which there is
# never more than one each. The node runs commands of this machine, so an image is only a name here; on other clusters it is pulled.

storageType: memory        # ownership is kept in this process: fine for one controller, see docs/controller/configuration.md for more
cluster:
  name: quickstart

workloads:
  processes:
    # Beats for ever. Kill it, or change a line here and start again: it is replaced, and never runs twice.
    - name: heartbeat
      image: busybox:1.36
      script:
        strict: true
        commands:
          - echo "the heart begins to beat on $(uname -n)"
          - while true; do date '+%T beat'; sleep 5; done
      restartPolicy: Always
      terminationGracePeriod: 5s

    # Works for three to five minutes, then fails, and its pod is replaced.
    - name: now-and-then
      image: busybox:1.36
      script:
        strict: true
        commands:
          - n=$(( $(date +%s) % 120 + 180 ))
          - echo "working for $n seconds"
          - sleep $n
          - echo "something broke" >&2
          - exit 3
      maxRestarts: -1      # never give up; the default gives up after 5 failures in a row
      terminationGracePeriod: 5s

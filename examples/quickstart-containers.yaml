# quickstart.yaml with an image for each workload. `./highlander up` runs this file where host programs may be unable to run:
# with another --runtime than `host` or `process`, and with --simulated-nodes.

storageType: memory        # enough for one controller; docs/controller/controller.md lists the other lease stores
cluster:
  name: quickstart

workloads:
  processes:
    # Runs for ever. Kill it, or edit it here: it is replaced, and never runs twice.
    - name: heartbeat
      image: busybox:1.36
      script:
        commands:
          - echo "the heart begins to beat on $(uname -n)"
          - while true; do date '+%T beat'; sleep 5; done
      restartPolicy: Always
      terminationGracePeriod: 5s

    # Works for three to five minutes, then fails, and its pod is replaced.
    - name: now-and-then
      image: busybox:1.36
      script:
        commands:
          - n=$(( $(date +%s) % 120 + 180 ))
          - echo "working for $n seconds"
          - sleep $n
          - echo "something broke" >&2
          - exit 3
      maxRestarts: -1      # never give up; the default gives up after 5 failures in a row
      terminationGracePeriod: 5s

  cronJobs:
    # `highlander runs disk-report` lists its runs, and `highlander run disk-report --wait` starts one now.
    - name: disk-report
      image: busybox:1.36
      schedule: "* * * * *"
      script:
        commands:
          - df -h /

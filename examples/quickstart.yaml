# The default configuration of `./highlander up`: two processes and a cron job. They have no `image`, so they are
# host programs: plain processes of this machine.

storageType: memory        # enough for one controller; docs/controller/controller.md lists the other lease stores
cluster:
  name: quickstart

workloads:
  processes:
    # Runs for ever. Kill it, or edit it here: it is replaced, and never runs twice.
    - name: heartbeat
      script:
        commands:
          - echo "the heart begins to beat on $(uname -n)"
          - while true; do date '+%T beat'; sleep 5; done
      restartPolicy: Always
      terminationGracePeriod: 5s

    # Works for three to five minutes, then fails, and is started again.
    - name: now-and-then
      script:
        commands:
          - n=$(( $(date +%s) % 120 + 180 ))
          - echo "working for $n seconds"
          - sleep $n
          - echo "something broke" >&2
          - exit 3
      terminationGracePeriod: 5s

  cronJobs:
    # `highlander runs disk-report` lists its runs, and `highlander run disk-report --wait` starts one now.
    - name: disk-report
      schedule: "* * * * *"
      script:
        commands:
          - df -h /

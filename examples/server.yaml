# One machine's programs and cron jobs, for the unit highlander-up: copy it to /etc/k8-highlander/up.yaml.
# Commands are this machine's, so the image is only a name.

storageType: memory

workloads:
  processes:
    - name: worker
      image: host
      script:
        commands:
          - while true; do date '+%T working'; sleep 60; done
      restartPolicy: Always
      terminationGracePeriod: 1m   # from SIGTERM to SIGKILL, also when the machine shuts down

  cronJobs:
    - name: disk-report
      image: host
      schedule: "30 4 * * *"
      script:
        commands:
          - df -h /

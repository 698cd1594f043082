# One machine's programs and cron jobs, for the unit highlander-up: copy it to /etc/k8-highlander/up.yaml.
# Without an image, each is a plain process of this machine.

workloads:
  processes:
    - name: worker
      # user: www-data             # by default that of the unit, which is root
      # workingDir: /srv/shop      # by default the user's home
      # envFile: /etc/shop.env     # NAME=value lines, for passwords
      script:
        commands:
          - while true; do date '+%T working'; sleep 60; done
      restartPolicy: Always
      terminationGracePeriod: 1m   # from SIGTERM to SIGKILL, also when the machine shuts down

  cronJobs:
    - name: disk-report
      schedule: "30 4 * * *"
      script:
        commands:
          - df -h /

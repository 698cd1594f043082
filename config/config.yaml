# A controller's configuration, to copy and edit. Check it with: highlander validate config/config.yaml
# Environment variables and flags override it. docs/reference/config.md lists every setting.

tenant: default      # controllers of one tenant elect one leader
namespace: default   # for workloads that name none; it must exist
port: 8080           # console, API and metrics

# Where the leader's lock is kept: lease, redis, db or raft. A Kubernetes Lease needs no other server.
storageType: lease
# storageType: redis
# redis:
#   addr: redis:6379   # put the password in HIGHLANDER_REDIS_PASSWORD
# storageType: db      # put postgres://user:password@host/name in HIGHLANDER_DATABASE_URL

cluster:
  name: default      # shown in labels and metrics; a change replaces the pods

# examples/all-kinds.yaml also has cronJobs, services and persistentSets.
workloads:
  processes:
    - name: singleton-processor
      image: busybox:1.36
      script:
        commands:
          - while true; do echo processing; sleep 60; done
      resources:
        cpuRequest: 100m
        memoryRequest: 64Mi

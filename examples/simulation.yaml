# A cluster of 1,004 simulated nodes, which run no containers:
#   ./highlander up --simulated-nodes examples/simulation.yaml

nodes:
  - name: plain            # plain-0 to plain-999
    count: 1000
    cpu: 16
    memory: 64Gi
    zones: 3
  - name: gpu
    count: 4
    resources:
      nvidia.com/gpu: 8
    labels:
      disk: ssd

# What happens to pods. The first entry that matches counts; a pod that none matches runs at once and for ever.
pods:
  - match:
      app: flaky
    starts: 2s..5s         # until containers run
    ready: 3s              # from then on until they are ready
    runs: 30s..2m          # then they end
    fails: 20              # of a hundred runs end with 1, the others with exitCode
    stops: 1s              # how long they take to end when asked to

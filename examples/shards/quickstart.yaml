# Config maps with the label app=demo, divided among two to five workers. Each worker takes up to 20 at once and has a command look at them; two commands run at a
# time, so one worker gets through about 80 a second.
apiVersion: shard.io/v1
kind: ShardConfig
metadata:
  name: demo
spec:
  minShards: 2
  maxShards: 5
  # So that you need not wait long; for real use leave the defaults, which are calmer.
  healthCheckInterval: 15s
  scaleUpStabilization: 10s
  scaleDownStabilization: 30s
  sharded:
    - apiVersion: v1
      kind: ConfigMap
      labelSelector:
        matchLabels: {app: demo}
  processor:
    concurrency: 2
    batch: 20
    resyncPeriod: 5m         # objects that failed all their attempts get another one this often
    exec:
      # The objects come as a list in JSON from the standard input, each with its lease and epoch in its annotations. What is noted here witness.sh reads.
      command:
        - sh
        - -c
        - |
          keys=$(grep -o '"name":"demo-[0-9]*"' | cut -d '"' -f 4)
          printf "%s begins $HIGHLANDER_SHARD\n" $keys >> /tmp/highlander-shards-demo
          sleep 0.5
          printf "%s done $HIGHLANDER_SHARD\n" $keys >> /tmp/highlander-shards-demo

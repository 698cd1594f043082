package dev.highlander.bench.shards;

import dev.highlander.bench.cluster.ClusterReport.Row;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.sharding.manager.ShardManager;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.worker.Identity;
import dev.highlander.sharding.worker.ShardWorker;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CountDownLatch;

/** Saturates a config's only worker, and times the manager from that worker's report until its StatefulSet has grown. */
final class ScalingTrial {
    private static final double THRESHOLD = 0.8;
    private static final String CONFIG = """
            apiVersion: shard.io/v1
            kind: ShardConfig
            metadata: {name: busy, namespace: default}
            spec:
              minShards: 1
              maxShards: 2
              scaleUpThreshold: %s
              scaleUpStabilization: 1s
              healthCheckInterval: 3s
              sharded: [{apiVersion: v1, kind: Secret}]
              processor: {concurrency: 1, timeout: 10m, java: {type: unused}}
            """.formatted(THRESHOLD);

    private ScalingTrial() {}

    static Row run(TimeSource time) throws TrialException, InterruptedException {
        try (ShardCluster testbed = new ShardCluster(time); ShardManager _ = testbed.manage("manager")) {
            KubernetesClient client = testbed.client();
            ShardConfig config = client
                    .resource(client.getKubernetesSerialization().unmarshal(CONFIG, ShardConfig.class)).create();
            ShardWorker.Place place = new ShardWorker.Place(new Identity("default", "busy", "busy-0", "", ""), config,
                    Configs.spec(config), Duration.ZERO);
            CountDownLatch measured = new CountDownLatch(1);
            try (ShardWorker worker = ShardWorker.start(client, place, _ -> measured.await(), time,
                    InstantSource.system())) {
                try {
                    testbed.await("the worker has everything", () -> worker.tenure().owned().equals(SlotSet.ALL));
                    client.resource("apiVersion: v1\nkind: Secret\nmetadata: {name: endless, namespace: default}")
                            .create();
                    testbed.await("the worker reports its load", () -> client.resources(ShardInstance.class)
                            .inNamespace("default").withName("busy-0").require().statusOrSilent().load() > THRESHOLD);
                    long reported = time.nanos();
                    testbed.await("the StatefulSet grows", () -> client.apps().statefulSets().inNamespace("default")
                            .withName("busy").require().getSpec().getReplicas() == 2);
                    return Row.of("scaling", "from a report of overload to a larger StatefulSet, with a window of 1 s",
                            (time.nanos() - reported) / 1e6, "ms").atMost(5000);
                } finally {
                    // Finish the task, since closing the worker waits for it.
                    measured.countDown();
                }
            }
        }
    }
}

package dev.highlander.bench.shards;

import dev.highlander.bench.cluster.ClusterReport.Row;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.sharding.manager.ShardManager;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.worker.Identity;
import dev.highlander.sharding.worker.Processor;
import dev.highlander.sharding.worker.ShardWorker;
import dev.highlander.sharding.worker.Tenure;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Drains a worker while one of its tasks takes a minute, and measures the pause of all other slots. The task is ended early once they have moved. */
final class SlowTaskTrial {
    private static final Duration TASK = Duration.ofMinutes(1);

    private SlowTaskTrial() {}

    static Row run(int keys, TimeSource time) throws TrialException, InterruptedException {
        CompletableFuture<String> slowShard = new CompletableFuture<>();
        CountDownLatch measured = new CountDownLatch(1);
        AtomicInteger done = new AtomicInteger();
        Processor processor = task -> {
            if (task.object().getMetadata().getName().equals("slow") && slowShard.complete(task.shard())) {
                var _ = measured.await(TASK.toSeconds(), TimeUnit.SECONDS);
            }
            done.incrementAndGet();
        };
        try (ShardCluster testbed = new ShardCluster(time); ShardManager _ = testbed.manage("manager")) {
            IntStream.range(0, keys).forEach(i -> testbed.createObject("key-" + i));
            ShardConfig wanted = Configs.configMaps(Duration.ofSeconds(30));
            wanted.getSpec().putObject("processor").put("timeout", "10m");
            ShardConfig config = testbed.client().resource(wanted).create();
            try (ShardWorker one = worker(testbed, config, "one", processor);
                    ShardWorker two = worker(testbed, config, "two", processor)) {
                List<Tenure> tenures = List.of(one.tenure(), two.tenure());
                testbed.await("two workers have processed all keys", () -> done.get() >= keys
                        && tenures.stream().allMatch(tenure -> tenure.owned().size() == SlotSet.SLOTS / 2));
                testbed.createObject("slow");
                testbed.await("the slow task has begun", slowShard::isDone);
                Tenure target = (slowShard.join().equals("one") ? two : one).tenure();
                try (Gaps gaps = Gaps.watch(tenures, time)) {
                    testbed.drain(slowShard.join(), true);
                    testbed.await("the other slots have moved", () -> target.owned().size() >= SlotSet.SLOTS - 1);
                    // Let the polling thread observe the move too.
                    testbed.pause(Duration.ofMillis(100));
                    return Row
                            .of("slow-task-pause",
                                    "the longest pause of other slots in a move, with a task of a minute in flight",
                                    gaps.found().stream().mapToLong(Long::longValue).max().orElse(0) / 1e6, "ms")
                            .atMost(1000);
                } finally {
                    measured.countDown();
                }
            }
        }
    }

    private static ShardWorker worker(ShardCluster testbed, ShardConfig config, String name, Processor processor) {
        return ShardWorker.start(testbed.cluster.client(name, "system:masters"),
                new ShardWorker.Place(new Identity("default", Configs.NAME, name, "", ""), config, Configs.spec(config),
                        Duration.ZERO),
                processor, testbed.time, InstantSource.system());
    }
}

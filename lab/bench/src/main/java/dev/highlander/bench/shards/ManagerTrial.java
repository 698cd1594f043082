package dev.highlander.bench.shards;

import dev.highlander.bench.cluster.ClusterReport.Row;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.sharding.manager.ShardManager;
import io.fabric8.kubernetes.api.model.OwnerReferenceBuilder;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures the write throughput of successive shard managers that take over many workers. Each takeover writes every
 * ShardInstance once, and the first manager writes them again to divide the ring.
 */
final class ManagerTrial {
    private static final double MEBI = 1 << 20;
    private static final int MANAGERS = 10;

    private final int workers;
    private final int keys;
    private final TimeSource time;

    /**
     * Creates a trial.
     *
     * @param keys the total number of keys that the workers report
     */
    ManagerTrial(int workers, int keys, TimeSource time) {
        this.workers = workers;
        this.keys = keys;
        this.time = time;
    }

    List<Row> run() throws TrialException, InterruptedException {
        try (ShardCluster testbed = new ShardCluster(time); Informers informers = new Informers()) {
            populate(testbed);
            Epochs epochs = new Epochs();
            informers.watch(testbed.client(), ShardInstance.class).handler(epochs).start();
            testbed.await("the informers have synced", informers::synced);
            double before = heap();
            double[] rates = new double[MANAGERS];
            double[] cpu = new double[MANAGERS];
            double heap = 0;
            for (int i = 0; i < MANAGERS; i++) {
                epochs.writes.set(0);
                Duration spent = CpuTimer.ofAll();
                long begin = time.nanos();
                try (ShardManager _ = testbed.manage("manager-" + i)) {
                    testbed.await("the new manager has updated every worker", () -> epochs.writes.get() >= workers);
                    testbed.await("the ring is divided", () -> epochs.owned.get() == 1L << 32);
                    cpu[i] = CpuTimer.ofAll().minus(spent).toNanos() / 1e3 / epochs.writes.get();
                    rates[i] = epochs.writes.get() / ((epochs.last - begin) / 1e9);
                    heap = heap() - before;
                }
            }
            return List.of(
                    Row.of("operations", "shard operations, each a write through the API server", median(rates), "/s")
                            .atLeast(2000),
                    Row.of("operation-cpu", "processor time for each, API server included", median(cpu), "µs"),
                    Row.of("manager-heap",
                            String.format(Locale.ROOT,
                                    "heap of the manager for %,d workers with %,d keys, which it does not hold",
                                    workers, keys),
                            Math.max(0, heap), "MiB").atMost(512));
        }
    }

    /** The median of the second half, since the first managers include JIT warm-up. */
    private static double median(double[] figures) {
        double[] later = Arrays.copyOfRange(figures, MANAGERS / 2, MANAGERS);
        Arrays.sort(later);
        return later[later.length / 2];
    }

    private void populate(ShardCluster testbed) {
        ShardConfig config = testbed.client().resource(Configs.plain("round-robin", 2)).create();
        for (int worker = 0; worker < workers; worker++) {
            ShardInstance joining = FakeWorkers.joining(worker, keys / workers);
            joining.getMetadata().setOwnerReferences(List.of(new OwnerReferenceBuilder()
                    .withApiVersion(config.getApiVersion()).withKind(config.getKind()).withName(Configs.NAME)
                    .withUid(config.getMetadata().getUid()).build()));
            ShardInstance created = testbed.client().resource(joining).create();
            testbed.client().resource(created.with(joining.getStatus())).updateStatus();
        }
    }

    /** Counts what the manager writes, and how much of the ring has an owner. */
    private final class Epochs implements ResourceEventHandler<ShardInstance> {
        final AtomicLong writes = new AtomicLong();
        final AtomicLong owned = new AtomicLong();
        volatile long last;

        @Override
        public void onAdd(ShardInstance shard) {
            owned.addAndGet(size(shard));
        }

        @Override
        public void onUpdate(ShardInstance before, ShardInstance after) {
            if (before.getSpec().epoch() != after.getSpec().epoch()) {
                last = time.nanos();
                writes.incrementAndGet();
                owned.addAndGet(size(after) - size(before));
            }
        }

        @Override
        public void onDelete(ShardInstance shard, boolean unknown) {
            // Deletions happen only after the measurement.
        }

        private static long size(ShardInstance shard) {
            return shard.getSpec().hashRanges().stream().mapToLong(HashRange::size).sum();
        }
    }

    private static double heap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / MEBI;
    }
}

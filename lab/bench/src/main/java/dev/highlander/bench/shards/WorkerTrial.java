package dev.highlander.bench.shards;

import dev.highlander.bench.cluster.ClusterReport.Row;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.sharding.manager.ShardManager;
import dev.highlander.sharding.ring.KeyRule;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.worker.Identity;
import dev.highlander.sharding.worker.Processor;
import dev.highlander.sharding.worker.ShardWorker;
import dev.highlander.sharding.worker.Task;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.informers.ResourceEventHandler;
import java.io.IOException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Measures workers whose processor only counts keys. All keys move back and forth between two workers. Then a third is
 * cut off from the API server, which looks like a crash to the others.
 */
final class WorkerTrial {
    private static final Duration LEASE = Duration.ofSeconds(2);
    private static final int TURNS = 6;
    /** The number of initial moves that are excluded as JIT warm-up. */
    private static final int WARM_UPS = 2;

    private final int keys;
    private final TimeSource time;

    WorkerTrial(int keys, TimeSource time) {
        this.keys = keys;
        this.time = time;
    }

    /** A worker and its counters. */
    private record CountingWorker(String name, ShardWorker worker, AtomicInteger done, AtomicLong first,
            AtomicLong last) {
        void reset() {
            done.set(0);
            first.set(0);
        }

        boolean ownsAll() {
            return worker.tenure().owned().equals(SlotSet.ALL);
        }
    }

    List<Row> run() throws TrialException, InterruptedException {
        try (ShardCluster testbed = new ShardCluster(time)) {
            List<Integer> slots = fill(testbed);
            ShardConfig config = testbed.client().resource(Configs.configMaps(LEASE)).create();
            try (ShardManager _ = testbed.manage("manager")) {
                CountingWorker one = startWorker(testbed.cluster.client("one", "system:masters"), config, "one");
                try {
                    CountingWorker two = startWorker(testbed.cluster.client("two", "system:masters"), config, "two");
                    try {
                        testbed.await("all keys are processed", () -> one.done.get() + two.done.get() >= keys);
                        List<Row> rows = new ArrayList<>(moveAll(testbed, slots, one, two));
                        rows.add(crash(testbed, config, slots, one, two));
                        return rows;
                    } finally {
                        two.worker.close();
                    }
                } finally {
                    one.worker.close();
                }
            }
        }
    }

    /** Creates the objects, and returns the slot of each. */
    private List<Integer> fill(ShardCluster testbed) {
        KeyRule rule = KeyRule.parse("uid");
        List<Integer> slots = new ArrayList<>();
        for (int i = 0; i < keys; i++) {
            ConfigMap made = testbed.createObject("key-" + i);
            slots.add(SlotSet.slotOf(rule.position(made)));
        }
        return slots;
    }

    private CountingWorker startWorker(KubernetesClient client, ShardConfig config, String name) {
        AtomicInteger done = new AtomicInteger();
        AtomicLong first = new AtomicLong();
        AtomicLong last = new AtomicLong();
        ShardWorker worker = ShardWorker.start(client,
                new ShardWorker.Place(new Identity("default", Configs.NAME, name, "", ""), config, Configs.spec(config),
                        Duration.ZERO),
                new Processor() {
                    @Override
                    public void process(Task task) {
                        long now = time.nanos();
                        last.set(now);
                        if (done.getAndIncrement() == 0) {
                            first.set(now);
                        }
                    }

                    // Reprocesses keys after each move, since there would otherwise be nothing to count.
                    @Override
                    public boolean beginsAnew() {
                        return true;
                    }
                }, time, InstantSource.system());
        return new CountingWorker(name, worker, done, first, last);
    }

    private List<Row> moveAll(ShardCluster testbed, List<Integer> slots, CountingWorker one, CountingWorker two)
            throws TrialException, InterruptedException {
        double[] rates = new double[TURNS - WARM_UPS];
        double[] cpu = new double[TURNS - WARM_UPS];
        long longestMigration = 0;
        List<Long> gaps = new ArrayList<>();
        long second = slots.stream().filter(two.worker.tenure().owned()::contains).count();
        testbed.drain(two.name, true);
        testbed.await("one worker has everything", one::ownsAll);
        testbed.await("its keys are processed", () -> one.done.get() + two.done.get() >= keys + second);
        for (int turn = 0; turn < TURNS; turn++) {
            CountingWorker from = turn % 2 == 0 ? one : two;
            CountingWorker to = turn % 2 == 0 ? two : one;
            // Wait until the previous owner has dropped its state for these keys, so that they come back as new.
            testbed.pause(LEASE);
            to.reset();
            Duration before = CpuTimer.ofAll();
            try (Gaps watched = Gaps.watch(List.of(one.worker.tenure(), two.worker.tenure()), time)) {
                long requested = time.nanos();
                testbed.drain(from.name, true);
                testbed.drain(to.name, false);
                testbed.await("the other worker has everything", to::ownsAll);
                testbed.await("all keys are processed", () -> to.done.get() >= keys);
                longestMigration = Math.max(longestMigration, to.last.get() - requested);
                if (turn >= WARM_UPS) {
                    gaps.addAll(watched.found());
                    cpu[turn - WARM_UPS] = CpuTimer.ofAll().minus(before).toNanos() / 1e3 / keys;
                    rates[turn - WARM_UPS] = keys / ((to.last.get() - to.first.get()) / 1e9);
                }
            }
        }
        testbed.drain(one.name, false);
        testbed.drain(two.name, false);
        long[] sorted = gaps.stream().mapToLong(Long::longValue).sorted().toArray();
        Arrays.sort(rates);
        Arrays.sort(cpu);
        return List.of(
                Row.of("resources", "resources processed by a worker that has nothing to do for them",
                        rates[rates.length / 2], "/s").atLeast(20_000),
                Row.of("resource-cpu", "processor time for each, its move included", cpu[cpu.length / 2], "µs"),
                Row.of("migration", "a whole migration, from the drain to the last key; longest of " + TURNS,
                        longestMigration / 1e6, "ms").atMost(30_000),
                Row.of("pause", "a planned move: how long nobody may begin with a key, median",
                        sorted[sorted.length / 2] / 1e6, "ms"),
                Row.of("longest-pause", String.format(Locale.ROOT, "the longest of %,d such pauses", sorted.length),
                        sorted[sorted.length - 1] / 1e6, "ms").atMost(50));
    }

    private Row crash(ShardCluster testbed, ShardConfig config, List<Integer> slots, CountingWorker one,
            CountingWorker two)
            throws TrialException, InterruptedException {
        AtomicBoolean cut = new AtomicBoolean();
        AtomicLong lastSeen = new AtomicLong();
        try (KubernetesClient client = LocalClients.create(exchange -> {
            if (cut.get()) {
                throw new IOException("partitioned from the API server");
            }
            testbed.cluster.handler().handle(exchange);
        }, new TrustedUser("three", List.of("system:masters", "system:authenticated")));
                Informers informers = new Informers()) {
            informers.watch(testbed.client(), ShardInstance.class).withField("metadata.name", "three")
                    .handler(new HeartbeatListener(lastSeen)).start();
            CountingWorker three = startWorker(client, config, "three");
            try {
                testbed.await("the third worker has its part",
                        () -> three.worker.tenure().owned().size() >= SlotSet.SLOTS / 3
                                && one.worker.tenure().owned().size() + two.worker.tenure().owned().size()
                                        + three.worker.tenure().owned().size() == SlotSet.SLOTS);
                testbed.pause(LEASE);
                SlotSet lost = three.worker.tenure().owned();
                long expected = slots.stream().filter(lost::contains).count();
                one.reset();
                two.reset();
                cut.set(true);
                testbed.await("its keys are processed elsewhere",
                        () -> one.done.get() + two.done.get() >= expected);
                long over = Math.max(one.last.get(), two.last.get()) - lastSeen.get() - LEASE.toNanos();
                return Row.of("crash",
                        String.format(Locale.ROOT,
                                "a worker is gone: %,d keys processed elsewhere, beyond the %d s until it is known",
                                expected, LEASE.toSeconds()),
                        over / 1e6, "ms").atMost(200);
            } finally {
                three.worker.close();
            }
        }
    }

    /** Records the time of a worker's latest heartbeat. */
    private final class HeartbeatListener implements ResourceEventHandler<ShardInstance> {
        private final AtomicLong last;

        HeartbeatListener(AtomicLong last) {
            this.last = last;
        }

        @Override
        public void onAdd(ShardInstance shard) {
            last.set(time.nanos());
        }

        @Override
        public void onUpdate(ShardInstance before, ShardInstance after) {
            if (after.statusOrSilent().heartbeat() > before.statusOrSilent().heartbeat()) {
                last.set(time.nanos());
            }
        }

        @Override
        public void onDelete(ShardInstance shard, boolean unknown) {
            // Deletions happen only after the measurement.
        }
    }
}

package dev.highlander.bench.workloads;

import static dev.highlander.bench.workloads.Meters.heap;
import static dev.highlander.bench.workloads.Meters.pause;
import static dev.highlander.bench.workloads.Meters.processorTime;
import static dev.highlander.bench.workloads.Meters.seconds;

import dev.highlander.bench.api.Machine;
import dev.highlander.bench.cluster.ClusterReport;
import dev.highlander.bench.cluster.ClusterReport.Row;
import dev.highlander.bench.load.LoadException;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.Workload;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Runs the workloads benchmark. It starts bare pods as a baseline, then the same number of process workloads, and then
 * measures the controller's idle cost and a takeover by a standby.
 */
public final class WorkloadsRun {
    private static final Duration IDLE = Duration.ofSeconds(10);
    /** The time for a standby to warm up by evaluating every workload once, after its caches have synced. */
    private static final Duration STANDING_BY = Duration.ofSeconds(5);
    private static final int PODS_OF_A_NODE = 100;

    private final int workloads;
    private final List<String> flags;
    private final Path folder;
    private final TimeSource time;
    private final InstantSource clock;
    private final Consumer<String> progress;
    private final List<Row> rows = Collections.synchronizedList(new ArrayList<>());
    private final Machine machine = Machine.look();
    private final Instant began;

    /**
     * Prepares a run.
     *
     * @param workloads the number of process workloads
     * @param flags the cluster's JVM flags
     * @param folder the cluster's data directory; the caller removes it
     * @param progress receives progress messages
     */
    public WorkloadsRun(int workloads, List<String> flags, Path folder, TimeSource time, InstantSource clock,
            Consumer<String> progress) {
        this.workloads = workloads;
        this.flags = List.copyOf(flags);
        this.folder = folder;
        this.time = time;
        this.clock = clock;
        this.progress = progress;
        this.began = clock.instant();
    }

    /** The results so far. */
    public ClusterReport report() {
        synchronized (rows) {
            return new ClusterReport(began, machine, String.format(Locale.ROOT,
                    "%,d process workloads; the cluster with simulated nodes in one process, the measured controller in another.",
                    workloads), Map.of("workloads", workloads), rows);
        }
    }

    /** Measures everything. */
    public ClusterReport run() throws LoadException, IOException, InterruptedException {
        int nodes = workloads / PODS_OF_A_NODE + 2;
        Duration bare = startBarePods(nodes);
        progress.accept("starting another cluster");
        try (SimulatedCluster cluster = SimulatedCluster.start("workloads", nodes, flags, folder, time)) {
            List<Workload> desired = VariedPods.workloads(workloads, _ -> "");
            double before = heap();
            try (BenchController first = new BenchController("first", desired, cluster.kubeconfig(), time, clock)) {
                converge(first, cluster, bare);
                rows.add(Row.of("heap", "heap that a workload takes in the controller", (heap() - before) / workloads,
                        "KiB"));
                idle(first);
                takeOver(first, desired, cluster);
            }
        }
        return report();
    }

    private Duration startBarePods(int nodes) throws LoadException, IOException, InterruptedException {
        progress.accept("starting " + workloads + " bare pods in a cluster with " + nodes + " simulated nodes");
        try (SimulatedCluster cluster = SimulatedCluster.start("bare", nodes, flags, folder, time)) {
            Duration cpu = cluster.processorTime();
            Duration took = BarePods.start(cluster.target(), workloads);
            rows.add(
                    Row.of("bare-running", "as many bare pods running, in a cluster of their own", seconds(took), "s"));
            rows.add(Row.of("bare-cluster-cpu", "processor time of the cluster for each bare pod",
                    microsEach(cluster.processorTime().minus(cpu)), "µs"));
            return took;
        }
    }

    private void converge(BenchController leader, SimulatedCluster cluster, Duration bare)
            throws LoadException, InterruptedException {
        progress.accept("starting " + workloads + " processes");
        leader.awaitSync();
        long begin = time.nanos();
        Duration cpu = processorTime();
        Duration clusterCpu = cluster.processorTime();
        leader.lead(1);
        leader.milestones.awaitCreated();
        rows.add(Row.of("created", "all pods created", seconds(time.since(begin)), "s"));
        leader.milestones.awaitStarted();
        double running = seconds(time.since(begin));
        rows.add(Row.of("running", "all processes running, as the controller sees it", running, "s"));
        rows.add(Row.of("running-ratio", "the same, compared with bare pods", running / seconds(bare), "").atMost(1.5));
        rows.add(Row.of("cluster-cpu", "processor time of the cluster for each workload",
                microsEach(cluster.processorTime().minus(clusterCpu)), "µs"));
        pause(time, Duration.ofSeconds(2));
        rows.add(Row.of("writes", "writes for each workload, without events",
                (double) leader.count.writes() / workloads, "").atMost(2));
        rows.add(Row.of("events", "events for each workload", (double) leader.count.events() / workloads, ""));
        rows.add(Row.of("cpu", "processor time of the controller for each workload",
                microsEach(processorTime().minus(cpu)), "µs"));
    }

    private double microsEach(Duration total) {
        return total.toNanos() / 1e3 / workloads;
    }

    /** Waits until the controller has written its queued Events, since it is not idle before then. */
    private void awaitQuiet(BenchController leader) throws InterruptedException {
        long seen;
        do {
            seen = leader.count.events();
            pause(time, Duration.ofSeconds(1));
        } while (leader.count.events() > seen);
    }

    private void idle(BenchController leader) throws InterruptedException {
        awaitQuiet(leader);
        progress.accept("doing nothing for " + IDLE.toSeconds() + " s");
        long reads = leader.count.reads();
        long writes = leader.count.writes() + leader.count.events();
        Duration cpu = processorTime();
        pause(time, IDLE);
        rows.add(Row.of("idle-cpu", "processor time of the controller when nothing happens",
                100.0 * processorTime().minus(cpu).toNanos() / IDLE.toNanos(), "% core").atMost(2));
        rows.add(Row.of("idle-requests", "its requests in that time",
                (double) (leader.count.reads() + leader.count.writes() + leader.count.events() - reads - writes), "")
                .atMost(0));
    }

    private void takeOver(BenchController first, List<Workload> desired, SimulatedCluster cluster)
            throws LoadException, InterruptedException {
        progress.accept("another controller takes over");
        try (BenchController second = new BenchController("second", desired, cluster.kubeconfig(), time, clock)) {
            second.awaitSync();
            pause(time, STANDING_BY);
            first.controller.standDown();
            long begin = time.nanos();
            second.lead(2);
            second.milestones.awaitAdopted();
            double all = seconds(time.since(begin));
            rows.add(Row.of("first-write", "from ownership to the first write of a standby that is warm",
                    (second.count.firstWrite().orElse(begin) - begin) / 1e6, "ms").atMost(100));
            rows.add(Row.of("verified", "until every workload is verified",
                    seconds(second.milestones.awaitVerified()), "s").atMost(5));
            rows.add(Row.of("taken-over", "until the new epoch is written on all of them", all, "s"));
            long looked = time.nanos();
            second.controller.queries().reports();
            rows.add(Row.of("reports", "all workloads looked at once, as for the console", seconds(time.since(looked)),
                    "s"));
        }
    }
}

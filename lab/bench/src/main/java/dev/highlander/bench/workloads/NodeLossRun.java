package dev.highlander.bench.workloads;

import static dev.highlander.bench.workloads.Meters.pause;
import static dev.highlander.bench.workloads.Meters.seconds;

import dev.highlander.bench.api.Machine;
import dev.highlander.bench.cluster.ClusterReport;
import dev.highlander.bench.cluster.ClusterReport.Row;
import dev.highlander.bench.load.LoadException;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.connection.Kubeconfigs;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.resources.Workload;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures how many guarded processes, half of them with a standby, survive a stall of the API server and then recover
 * from the simultaneous partition of a tenth of the nodes.
 */
public final class NodeLossRun {
    private static final Duration LEASE = Duration.ofSeconds(15);
    private static final Duration STALL = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** The startup timeout added per workload, since each needs a dozen writes and several TLS handshakes. */
    private static final Duration START_OF_ONE = Duration.ofMillis(400);
    private static final Duration POLL = Duration.ofMillis(250);
    private static final int WORKLOADS_OF_A_NODE = 10;
    private static final int FEWEST_NODES = 10;
    private static final String SILENCE = "{\"metadata\":{\"annotations\":{\"highlander.plexobject.io/silent\":\"true\"}}}";

    private final int workloads;
    private final int nodes;
    private final List<String> flags;
    private final Path folder;
    private final TimeSource time;
    private final InstantSource clock;
    private final Consumer<String> progress;
    private final List<Row> rows = new CopyOnWriteArrayList<>();
    private final Machine machine = Machine.look();
    private final Instant began;

    /** The parameters are those of {@link WorkloadsRun}. */
    public NodeLossRun(int workloads, List<String> flags, Path folder, TimeSource time, InstantSource clock,
            Consumer<String> progress) {
        this.workloads = workloads;
        this.nodes = Math.max(FEWEST_NODES, workloads / WORKLOADS_OF_A_NODE);
        this.flags = List.copyOf(flags);
        this.folder = folder;
        this.time = time;
        this.clock = clock;
        this.progress = progress;
        this.began = clock.instant();
    }

    /** The results so far. */
    public ClusterReport report() {
        return new ClusterReport(began, machine, String.format(Locale.ROOT,
                "%,d guarded processes with a lease of %d s on %,d simulated nodes; controller and agents in one process, the cluster in another.",
                workloads, LEASE.toSeconds(), nodes), Map.of("workloads", workloads), rows);
    }

    /**
     * Runs the benchmark.
     *
     * @throws LoadException if a workload ran twice, or did not recover
     */
    public ClusterReport run() throws LoadException, IOException, InterruptedException {
        progress.accept("starting " + workloads + " guarded processes on " + nodes + " simulated nodes");
        List<Workload> desired = VariedPods.workloads(workloads,
                number -> "guard: {leaseDuration: %ss, standbys: %s}, ".formatted(LEASE.toSeconds(), standbys(number)));
        try (SimulatedCluster cluster = SimulatedCluster.start("node-loss", nodes, flags, folder, time);
                BenchController leader = new BenchController("leader", desired, cluster.kubeconfig(), time, clock);
                KubernetesClient client = new KubernetesClientBuilder()
                        .withConfig(new ConfigBuilder(Kubeconfigs.read(cluster.kubeconfig()))
                                .withRequestRetryBackoffLimit(0).withHttp2Disable(true).build())
                        .build();
                SimulatedAgents agents = new SimulatedAgents(client, folder.resolve("credentials"), time, clock);
                Informers informers = new Informers()) {
            informers.watch(client, Pod.class).inNamespace(VariedPods.NAMESPACE).handler(agents).start();
            start(leader, agents);
            idle(leader);
            stall(cluster, agents);
            loseNodes(client, agents);
        }
        return report();
    }

    private static int standbys(int number) {
        return number / 4 % 2;
    }

    private void start(BenchController leader, SimulatedAgents agents) throws LoadException, InterruptedException {
        leader.awaitSync();
        long begin = time.nanos();
        leader.lead(1);
        int pods = workloads + IntStream.range(0, workloads).map(NodeLossRun::standbys).sum();
        Duration timeout = TIMEOUT.plus(START_OF_ONE.multipliedBy(workloads));
        if (!await(timeout, () -> agents.started() >= pods && running(agents) == workloads)) {
            throw new LoadException("%s of %s workloads run after %s s".formatted(running(agents), workloads,
                    timeout.toSeconds()), null);
        }
        rows.add(Row.of("running", "all processes running, all standbys waiting", seconds(time.since(begin)), "s"));
    }

    private long running(SimulatedAgents agents) {
        long now = time.nanos();
        return agents.runs().values().stream().filter(runs -> runs.stream().anyMatch(run -> run.until() > now)).count();
    }

    private void idle(BenchController leader) throws InterruptedException {
        progress.accept("doing nothing for a lease");
        pause(time, LEASE.dividedBy(3));
        long before = leader.count.reads() + leader.count.writes();
        Duration measured = LEASE.multipliedBy(2).dividedBy(3);
        pause(time, measured);
        rows.add(Row.of("idle-requests", "requests of the controller when nothing happens",
                (leader.count.reads() + leader.count.writes() - before) / seconds(measured), "/s"));
    }

    private void stall(SimulatedCluster cluster, SimulatedAgents agents) throws IOException, InterruptedException {
        progress.accept("stalling the API server for " + STALL.toSeconds() + " s");
        long stalledAt = time.nanos();
        cluster.signal("STOP");
        try {
            pause(time, STALL);
        } finally {
            cluster.signal("CONT");
        }
        pause(time, LEASE);
        rows.add(Row
                .of("stall", "workloads that a stall of the API server for %s s stopped".formatted(STALL.toSeconds()),
                        recovery(agents, Set.of(), stalledAt).disturbed(), "")
                .atMost(0));
    }

    private void loseNodes(KubernetesClient client, SimulatedAgents agents) throws LoadException, InterruptedException {
        Set<String> lost = client.nodes().list().getItems().stream().map(node -> node.getMetadata().getName()).sorted()
                .limit(nodes / 10).collect(Collectors.toSet());
        progress.accept("partitioning " + lost.size() + " nodes");
        long lostAt = time.nanos();
        agents.partition(lost);
        lost.forEach(node -> client.nodes().withName(node).patch(PatchContext.of(PatchType.JSON_MERGE), SILENCE));
        await(TIMEOUT, () -> recovery(agents, lost, lostAt).complete());
        Recovery recovery = recovery(agents, lost, lostAt);
        rows.add(Row.of("affected", "workloads that ran on the %s lost nodes".formatted(lost.size()),
                recovery.affected(), ""));
        rows.add(Row.of("overlaps", "workloads that ran twice", recovery.overlaps(), "").atMost(0));
        rows.add(Row.of("disturbed", "other workloads that stopped or moved", recovery.disturbed(), "").atMost(0));
        if (recovery.overlaps() > 0 || !recovery.complete()) {
            throw new LoadException("%s workloads ran twice; %s of %s run again after %s s".formatted(
                    recovery.overlaps(), recovery.recovered().size(), recovery.affected(), TIMEOUT.toSeconds()), null);
        }
        List<Duration> times = recovery.recovered();
        if (!times.isEmpty()) {
            rows.add(Row.of("median", "from the loss until half of them run again",
                    seconds(times.get(times.size() / 2)), "s"));
            rows.add(Row.of("last", "until the last runs again", seconds(times.getLast()), "s"));
            rows.add(Row.of("last-leases", "the same, in leases", seconds(times.getLast()) / seconds(LEASE), "")
                    .atMost(2));
        }
    }

    private Recovery recovery(SimulatedAgents agents, Set<String> lost, long lostAt) {
        long now = time.nanos();
        return Recovery.of(agents.runs().values(), lost, lostAt, now);
    }

    /** Returns false after the timeout. */
    private boolean await(Duration timeout, BooleanSupplier condition) throws InterruptedException {
        long begin = time.nanos();
        while (!condition.getAsBoolean()) {
            if (time.since(begin).compareTo(timeout) > 0) {
                return false;
            }
            pause(time, POLL);
        }
        return true;
    }
}

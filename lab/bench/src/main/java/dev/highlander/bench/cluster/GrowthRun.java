package dev.highlander.bench.cluster;

import dev.highlander.bench.api.Machine;
import dev.highlander.bench.api.Target;
import dev.highlander.bench.cluster.GrowthSample.Cpu;
import dev.highlander.bench.cluster.GrowthSample.Memory;
import dev.highlander.bench.cluster.NamespaceMix.Manifest;
import dev.highlander.bench.load.Arrivals;
import dev.highlander.bench.load.BodySink;
import dev.highlander.bench.load.Connection;
import dev.highlander.bench.load.LoadException;
import dev.highlander.bench.server.JvmProbe;
import dev.highlander.bench.server.RunningServer;
import dev.highlander.bench.server.ServerUnderTest;
import dev.highlander.ownership.time.TimeSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Measures how the cost of a pod grows with the cluster. Each size gets a new server, and then:
 *
 * <ol>
 * <li>A warm-up, the same at every size, creates namespaces and deletes them.
 * <li>The live heap of the empty server is measured. Its resident memory is measured before the warm-up, whose pages it keeps.
 * <li>Namespaces ({@link NamespaceMix}) are created, a few ahead of those whose pods run, and the server's CPU time is measured.
 * <li>Idle CPU and memory are measured.
 * </ol>
 */
public final class GrowthRun {
    /** Gives 30 pods per node. */
    public static final int NODES_PER_NAMESPACE = 10;
    /** Enough for the anti-affinity of one namespace's pods. */
    public static final int MIN_NODES = 20;

    private static final int MAX_WARM_UP_NAMESPACES = 20;
    private static final int NAMESPACES_IN_FLIGHT = 4;
    private static final int PROGRESS_EVERY = 25;
    /** The time for statuses, endpoints and events to settle after the last pod starts. */
    private static final Duration SETTLE = Duration.ofSeconds(3);
    /** The period of lease renewals and of the pod garbage collector. */
    private static final Duration IDLE = Duration.ofSeconds(20);

    private final List<Integer> sizes;
    private final List<String> flags;
    private final Path folder;
    private final TimeSource time;
    private final Consumer<String> progress;
    private final Instant began;
    private final int warmUpNamespaces;
    private final Machine machine = Machine.look();
    private final List<GrowthSample> samples = new CopyOnWriteArrayList<>();

    /**
     * Prepares a run.
     *
     * @param sizes the node counts, ascending: multiples of {@link #NODES_PER_NAMESPACE}, at least {@link #MIN_NODES}
     * @param flags the servers' JVM flags
     * @param folder the parent of the clusters' data directories; the caller removes it
     */
    public GrowthRun(List<Integer> sizes, List<String> flags, Path folder, TimeSource time, InstantSource clock,
            Consumer<String> progress) {
        this.sizes = List.copyOf(sizes);
        this.flags = Stream.concat(flags.stream(), Stream.of(JvmProbe.FLAG)).toList();
        this.folder = folder;
        this.time = time;
        this.progress = progress;
        this.began = clock.instant();
        this.warmUpNamespaces = Math.min(MAX_WARM_UP_NAMESPACES, sizes.getFirst() / NODES_PER_NAMESPACE);
    }

    /** Measures every size. */
    public void run() throws LoadException, IOException, InterruptedException {
        for (int nodes : sizes) {
            progress.accept("starting a cluster with " + nodes + " nodes");
            Path home = Files.createDirectory(folder.resolve("nodes-" + nodes));
            try (RunningServer server = new ServerUnderTest.Simulated("up", flags, nodes, home).start(time)) {
                samples.add(measure(server, nodes));
            }
        }
    }

    /** The sizes that were measured so far. */
    public GrowthReport report() {
        return new GrowthReport(began, machine, warmUpNamespaces * NamespaceMix.PODS, samples);
    }

    private GrowthSample measure(RunningServer server, int nodes)
            throws LoadException, IOException, InterruptedException {
        Waits.forNodes(target(server), nodes);
        long emptyResident = resident(server);
        warmUp(server);
        Memory empty = memory(server, emptyResident);

        int namespaces = nodes / NODES_PER_NAMESPACE;
        progress.accept("creating " + namespaces * NamespaceMix.PODS + " pods");
        Cpu before = cpu(server);
        long begin = time.nanos();
        fill(server, "tenant-", namespaces);
        Duration elapsed = time.since(begin);
        Cpu used = cpu(server).minus(before);

        progress.accept("measuring idle CPU and memory");
        double idle = idleCores(server);
        return new GrowthSample(nodes, namespaces * NamespaceMix.PODS, elapsed, used, idle, empty,
                memory(server, resident(server)));
    }

    private void warmUp(RunningServer server) throws LoadException, IOException, InterruptedException {
        progress.accept("warming up with " + warmUpNamespaces * NamespaceMix.PODS + " pods");
        fill(server, "warm-up-", warmUpNamespaces);
        progress.accept("deleting them");
        Target target = target(server);
        for (int i = 0; i < warmUpNamespaces; i++) {
            target.demand(BodySink.NOTHING, "DELETE", "/api/v1/namespaces/warm-up-" + i);
        }
        Waits.untilEmpty(target, "/api/v1/namespaces?labelSelector=" + NamespaceMix.LABEL);
        Waits.untilEmpty(target, "/api/v1/persistentvolumes");
    }

    /** Creates namespaces, and returns when all their pods run. */
    private void fill(RunningServer server, String prefix, int namespaces)
            throws LoadException, IOException, InterruptedException {
        try (Arrivals running = Arrivals.open(server.endpoint(),
                "/api/v1/pods?watch=true&fieldSelector=status.phase%3DRunning", "{\"type\":\"ADDED\"", time)) {
            Cpu last = cpu(server);
            for (int i = 0; i < namespaces; i++) {
                running.await((i + 1 - NAMESPACES_IN_FLIGHT) * NamespaceMix.PODS, Waits.TIMEOUT);
                create(server, NamespaceMix.of(prefix + i));
                if ((i + 1) % PROGRESS_EVERY == 0) {
                    Cpu now = cpu(server);
                    progress.accept(String.format(Locale.ROOT, "  %d of %d namespaces, lately %.2f ms of CPU per pod",
                            i + 1, namespaces,
                            now.minus(last).withoutCompiler().toNanos() / 1e6 / (PROGRESS_EVERY * NamespaceMix.PODS)));
                    last = now;
                }
            }
            running.await(namespaces * NamespaceMix.PODS, Waits.TIMEOUT);
        }
    }

    private static void create(RunningServer server, List<Manifest> manifests) throws LoadException {
        try (Connection connection = Connection.open(server.endpoint())) {
            for (Manifest manifest : manifests) {
                connection.request().write("POST", manifest.collection(),
                        manifest.json().getBytes(StandardCharsets.UTF_8));
                int status = connection.exchange(BodySink.NOTHING);
                if (status != 201) {
                    throw new LoadException("POST %s: expected 201, found %s: %s".formatted(manifest.collection(),
                            status, connection.excerpt()), null);
                }
            }
        } catch (IOException e) {
            throw new LoadException("creating a namespace and its objects: " + e.getMessage(), e);
        }
    }

    private double idleCores(RunningServer server) throws LoadException, IOException, InterruptedException {
        Waits.pause(time, SETTLE);
        Cpu before = cpu(server);
        long begin = time.nanos();
        Waits.pause(time, IDLE);
        return cpu(server).minus(before).withoutCompiler().toNanos() / (double) time.since(begin).toNanos();
    }

    private static Cpu cpu(RunningServer server) throws LoadException, IOException {
        JvmProbe jvm = server.jvm().orElseThrow();
        Duration total = server.processorTime().orElseThrow(() -> new LoadException("the server has exited", null));
        return new Cpu(total, jvm.compilerCpu(), jvm.collectorCpu());
    }

    private static long resident(RunningServer server) throws LoadException {
        return server.residentBytes().orElseThrow(() -> new LoadException("the server has exited", null));
    }

    private Memory memory(RunningServer server, long resident) throws LoadException, IOException, InterruptedException {
        ByteArrayOutputStream body = new ByteArrayOutputStream();
        target(server).demand(body::write, "GET", "/metrics");
        String metrics = body.toString(StandardCharsets.UTF_8);
        return new Memory(server.jvm().orElseThrow().liveHeapBytes(), resident,
                gauge(metrics, "highlander_store_used_bytes"), gauge(metrics, "highlander_store_quota_bytes"));
    }

    private static long gauge(String metrics, String name) throws LoadException {
        return metrics.lines().filter(line -> line.startsWith(name + " "))
                .map(line -> (long) Double.parseDouble(line.substring(name.length()))).findFirst()
                .orElseThrow(() -> new LoadException("/metrics has no " + name, null));
    }

    private Target target(RunningServer server) {
        return new Target(server.endpoint(), "default", time, server::processorTime);
    }
}

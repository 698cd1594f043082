package dev.highlander.bench.cluster;

import dev.highlander.bench.api.Home;
import dev.highlander.bench.api.Machine;
import dev.highlander.bench.api.Target;
import dev.highlander.bench.cluster.ClusterReport.Row;
import dev.highlander.bench.load.Arrivals;
import dev.highlander.bench.load.BodySink;
import dev.highlander.bench.load.ClosedLoop;
import dev.highlander.bench.load.Endpoint;
import dev.highlander.bench.load.KubeconfigFile;
import dev.highlander.bench.load.LoadException;
import dev.highlander.bench.load.Measured;
import dev.highlander.bench.load.RequestBuffer;
import dev.highlander.bench.load.Script;
import dev.highlander.bench.server.RunningServer;
import dev.highlander.bench.server.ServerUnderTest;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Runs the cluster benchmark. It measures startup, scheduling, a Deployment and memory on a new cluster, and then a
 * restart with the same data.
 */
public final class ClusterRun {
    private static final int CLIENTS = 16;
    private static final int CREATED_ONLY = 2000;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    /** The prefix of a watch event for an object that starts to match the watch's selector. */
    private static final String ADDED = "{\"type\":\"ADDED\"";
    private static final double MEBI = 1 << 20;

    private final ClusterOptions options;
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
     * @param folder the cluster's data directory; the caller removes it
     * @param progress receives progress messages
     */
    public ClusterRun(ClusterOptions options, Path folder, TimeSource time, InstantSource clock,
            Consumer<String> progress) {
        this.options = options;
        this.folder = folder;
        this.time = time;
        this.clock = clock;
        this.progress = progress;
        this.began = this.clock.instant();
    }

    /** The results so far. */
    public ClusterReport report() {
        synchronized (rows) {
            Map<String, Integer> how = new LinkedHashMap<>();
            how.put("nodes", options.nodes());
            how.put("pods", options.pods());
            how.put("replicas", options.replicas());
            how.put("total", options.total());
            return new ClusterReport(began, machine, String.format(Locale.ROOT,
                    "%,d simulated nodes; API server, store, scheduler, controllers, nodes in one process, the user in another.",
                    options.nodes()), how, rows);
        }
    }

    /** Measures everything. */
    public ClusterReport run() throws LoadException, IOException, InterruptedException {
        progress.accept("starting an empty cluster with " + options.nodes() + " nodes");
        long start = time.nanos();
        try (RunningServer server = start("first")) {
            found(server, "cold-start", "start of an empty cluster, to /readyz");
            Waits.forNodes(target(server, "default"), options.nodes());
            rows.add(Row.of("nodes-ready", "start of an empty cluster, until all nodes are ready",
                    seconds(time.since(start)), "s"));
            double created = create(server);
            fill(server);
            if (options.replicas() > 0) {
                deploy(server);
            }
            server.residentBytes().ifPresent(bytes -> rows.add(Row.of("resident",
                    String.format(Locale.ROOT, "resident memory with %,d pods", options.total()), bytes / MEBI,
                    "MiB")));
            bind(server, created);
        }
        progress.accept("starting again with " + (options.total() + options.pods()) + " pods");
        start = time.nanos();
        try (RunningServer server = start("second")) {
            found(server, "warm-start", "start with all pods, to /readyz");
            pods(server, "again", 1);
            rows.add(Row.of("warm-pod", "start with all pods, until a new pod runs", seconds(time.since(start)), "s"));
        }
        return report();
    }

    /**
     * Creates the initial pods and the Deployment in a running cluster whose kubeconfig is in the data directory. They
     * are not deleted afterwards.
     *
     * @throws LoadException if the nodes or the pods are not ready within two minutes
     */
    public void exercise() throws LoadException, IOException, InterruptedException {
        Endpoint endpoint = KubeconfigFile.read(folder.resolve("kubeconfig"), null);
        try (RunningServer server = new ServerUnderTest.External("exercised", endpoint).start(time)) {
            Waits.forNodes(target(server, "default"), options.nodes());
            fill(server);
            deploy(server);
        }
    }

    private RunningServer start(String name) throws LoadException, IOException, InterruptedException {
        return new ServerUnderTest.Simulated(name, options.flags(), options.nodes(), folder).start(time);
    }

    private void found(RunningServer server, String id, String what) {
        server.startUp().ifPresent(took -> rows.add(Row.of(id, what, seconds(took), "s")));
    }

    /** Measures the creation of pods that are never scheduled, as a baseline for the API server alone. */
    private double create(RunningServer server) throws LoadException, InterruptedException {
        progress.accept("creating " + CREATED_ONLY + " pods without a scheduler");
        Target target = target(server, "unbound");
        try (Home _ = Home.make(target)) {
            create(target, "warm", CREATED_ONLY, "nobody");
            Measured measured = create(target, "p", CREATED_ONLY, "nobody");
            rows.add(Row.of("created", "pods created, which nobody binds", measured.rate(), "/s"));
            return measured.rate();
        }
    }

    private void bind(RunningServer server, double created) throws LoadException, InterruptedException {
        progress.accept("binding " + options.pods() + " pods more");
        Duration before = server.processorTime().orElse(Duration.ZERO);
        Duration[] took = pods(server, "bound", options.pods());
        Duration cpu = server.processorTime().orElse(Duration.ZERO).minus(before);
        double rate = options.pods() / seconds(took[0]);
        rows.add(Row.of("bound", String.format(Locale.ROOT, "%,d more, created and bound", options.pods()), rate, "/s")
                .atLeast(1000));
        rows.add(Row.of("bound-ratio", "the same, compared with pods that are only created", rate / created, ""));
        rows.add(Row.of("running", "pods created, bound and running", options.pods() / seconds(took[1]), "/s"));
        rows.add(Row.of("pod-cpu", "processor time that the cluster took for each of them",
                cpu.toNanos() / 1e3 / options.pods(), "µs"));
    }

    /** Creates pods; returns how long it took until all had a node, and until all ran. */
    private Duration[] pods(RunningServer server, String namespace, int count)
            throws LoadException, InterruptedException {
        Target target = target(server, namespace);
        Home.make(target);
        String watch = target.collection("pods") + "?watch=true&fieldSelector=";
        try (Arrivals bound = Arrivals.open(server.endpoint(), watch + "spec.nodeName%21%3D", ADDED, time);
                Arrivals running = Arrivals.open(server.endpoint(), watch + "status.phase%3DRunning", ADDED, time)) {
            long begin = time.nanos();
            create(target, "p", count, "default-scheduler");
            return new Duration[]{Duration.ofNanos(bound.await(count, TIMEOUT) - begin),
                Duration.ofNanos(running.await(count, TIMEOUT) - begin)};
        }
    }

    private void deploy(RunningServer server) throws LoadException, InterruptedException {
        progress.accept("a Deployment of " + options.replicas() + " replicas");
        Target target = target(server, "deployed");
        Home.make(target);
        String deployments = "/apis/apps/v1/namespaces/" + target.namespace() + "/deployments";
        try (Arrivals created = Arrivals.open(server.endpoint(), target.collection("pods") + "?watch=true", ADDED,
                time);
                Arrivals ready = Arrivals.open(server.endpoint(), deployments + "?watch=true",
                        "\"readyReplicas\":" + options.replicas(), time)) {
            long begin = time.nanos();
            target.demand(BodySink.NOTHING, "POST", deployments, ascii("""
                    {"apiVersion":"apps/v1","kind":"Deployment","metadata":{"name":"web"},"spec":{"replicas":%s,\
                    "selector":{"matchLabels":{"app":"web"}},"template":{"metadata":{"labels":{"app":"web"}},"spec":{\
                    "automountServiceAccountToken":false,"containers":[{"name":"main","image":"bench",\
                    "resources":{"requests":{"cpu":"10m","memory":"16Mi"}}}]}}}}""".formatted(options.replicas())));
            String replicas = String.format(Locale.ROOT, "a Deployment's %,d replicas ", options.replicas());
            rows.add(Row.of("deployment-created", replicas + "created",
                    (created.await(options.replicas(), TIMEOUT) - begin) / 1e9, "s").atMost(1));
            rows.add(Row.of("deployment-ready", replicas + "ready, as its status says",
                    (ready.await(1, TIMEOUT) - begin) / 1e9, "s").atMost(3));
        }
    }

    /** Creates the initial pods, while the JIT compilers still use much of the CPU. */
    private void fill(RunningServer server) throws LoadException, InterruptedException {
        int first = options.total() - options.replicas();
        if (first > 0) {
            progress.accept("binding the first " + first + " pods");
            rows.add(Row.of("bound-first",
                    String.format(Locale.ROOT, "the first %,d pods after the start, created and bound", first),
                    first / seconds(pods(server, "first", first)[0]), "/s"));
        }
    }

    private Measured create(Target target, String prefix, int count, String scheduler)
            throws LoadException, InterruptedException {
        AtomicInteger sequence = new AtomicInteger();
        byte[] before = ascii("{\"apiVersion\":\"v1\",\"kind\":\"Pod\",\"metadata\":{\"name\":\"" + prefix + "-");
        byte[] after = ascii("""
                ","labels":{"app":"bench"}},"spec":{"schedulerName":"%s","automountServiceAccountToken":false,\
                "containers":[{"name":"main","image":"bench","resources":{"requests":{"cpu":"10m",\
                "memory":"16Mi"}}}]}}""".formatted(scheduler));
        Script script = new Script() {
            @Override
            public void next(RequestBuffer request) {
                request.write("POST", target.collection("pods"), before,
                        ascii(Integer.toString(sequence.getAndIncrement())), after);
            }

            @Override
            public int expected() {
                return 201;
            }
        };
        int clients = Math.min(CLIENTS, count);
        try (ClosedLoop loop = ClosedLoop.connect(target.endpoint(), Collections.nCopies(clients, script), time)) {
            return loop.run(TIMEOUT, count);
        }
    }

    private Target target(RunningServer server, String namespace) {
        return new Target(server.endpoint(), namespace, time, server::processorTime);
    }

    private static double seconds(Duration duration) {
        return duration.toNanos() / 1e9;
    }

    private static byte[] ascii(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }
}

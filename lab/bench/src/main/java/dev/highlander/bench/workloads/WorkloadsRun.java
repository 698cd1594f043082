package dev.highlander.bench.workloads;

import dev.highlander.bench.api.Machine;
import dev.highlander.bench.cluster.ClusterReport;
import dev.highlander.bench.cluster.ClusterReport.Row;
import dev.highlander.bench.load.LoadException;
import dev.highlander.bench.server.RunningServer;
import dev.highlander.bench.server.ServerUnderTest;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.Workload;
import dev.highlander.resources.config.ConfigReader;
import dev.highlander.resources.config.ConfigSources;
import dev.highlander.resources.config.InvalidConfigException;
import dev.highlander.workloads.Authority;
import dev.highlander.workloads.WorkloadController;
import dev.highlander.workloads.WorkloadSettings;
import dev.highlander.workloads.render.RenderIdentity;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Many processes, from nothing to all running; then nothing to do; then another controller. */
public final class WorkloadsRun {
    private static final String TENANT = "bench";
    private static final Duration IDLE = Duration.ofSeconds(10);
    /** A standby is warm when it has looked at everything once, which it begins with its first complete view. */
    private static final Duration STANDING_BY = Duration.ofSeconds(5);
    private static final int PODS_OF_A_NODE = 100;
    private static final double MEBI = 1 << 20;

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
     * A run.
     *
     * @param workloads how many processes
     * @param flags of the cluster's JVM
     * @param folder where the cluster keeps everything; the caller removes it
     * @param progress told in a line what happens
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

    /** What was found until now. */
    public ClusterReport report() {
        synchronized (rows) {
            return new ClusterReport(began, machine, String.format(Locale.ROOT,
                    "%,d process workloads; the cluster with simulated nodes in one process, the controller in another, whose figures these are.",
                    workloads), Map.of("workloads", workloads), rows);
        }
    }

    /** Measures everything. */
    public ClusterReport run() throws LoadException, IOException, InterruptedException {
        int nodes = workloads / PODS_OF_A_NODE + 2;
        progress.accept("starting a cluster with " + nodes + " simulated nodes");
        try (RunningServer _ = new ServerUnderTest.Simulated("workloads", flags, nodes, folder).start(time)) {
            List<Workload> wish = wish();
            double before = heap();
            Party first = new Party("first", wish);
            try {
                converge(first);
                rows.add(Row.of("heap", "heap that a workload takes in the controller",
                        (heap() - before) * 1024 / workloads,
                        "KiB"));
                idle(first);
                takeOver(first, wish);
            } finally {
                first.close();
            }
        }
        return report();
    }

    private void converge(Party party) throws LoadException, InterruptedException {
        progress.accept("starting " + workloads + " processes");
        party.awaitView();
        long begin = time.nanos();
        Duration cpu = processorTime();
        party.controller.lead(new Owner(1));
        party.milestones.awaitCreated();
        rows.add(Row.of("created", "all pods created", seconds(time.since(begin)), "s"));
        party.milestones.awaitStarted();
        rows.add(
                Row.of("running", "all processes running, as the controller sees it", seconds(time.since(begin)), "s"));
        pause(Duration.ofSeconds(2));
        rows.add(Row.of("writes", "writes for each workload, without events",
                (double) party.count.writes() / workloads, "").atMost(2));
        rows.add(Row.of("events", "events for each workload", (double) party.count.events() / workloads, ""));
        rows.add(Row.of("cpu", "processor time of the controller for each workload",
                processorTime().minus(cpu).toNanos() / 1e3 / workloads, "µs"));
    }

    /** Events are written one after another while there is time: nothing is at rest before the last. */
    private void awaitQuiet(Party party) throws InterruptedException {
        long seen;
        do {
            seen = party.count.events();
            pause(Duration.ofSeconds(1));
        } while (party.count.events() > seen);
    }

    private void idle(Party party) throws InterruptedException {
        awaitQuiet(party);
        progress.accept("doing nothing for " + IDLE.toSeconds() + " s");
        long reads = party.count.reads();
        long writes = party.count.writes() + party.count.events();
        Duration cpu = processorTime();
        pause(IDLE);
        rows.add(Row.of("idle-cpu", "processor time of the controller when nothing happens",
                100.0 * processorTime().minus(cpu).toNanos() / IDLE.toNanos(), "% core").atMost(2));
        rows.add(Row.of("idle-requests", "its requests in that time",
                (double) (party.count.reads() + party.count.writes() + party.count.events() - reads - writes), "")
                .atMost(0));
    }

    private void takeOver(Party first, List<Workload> wish) throws LoadException, InterruptedException {
        progress.accept("another controller takes over");
        Party second = new Party("second", wish);
        try {
            second.awaitView();
            pause(STANDING_BY);
            first.controller.standDown();
            long begin = time.nanos();
            second.controller.lead(new Owner(2));
            second.milestones.awaitAdopted();
            double all = seconds(time.since(begin));
            rows.add(Row.of("first-write", "from ownership to the first write of a standby that is warm",
                    (second.count.firstWrite().orElse(begin) - begin) / 1e6, "ms").atMost(100));
            rows.add(Row.of("verified", "until every workload is verified",
                    seconds(second.milestones.awaitVerified()), "s").atMost(5));
            rows.add(Row.of("taken-over", "until the new epoch is written on all of them", all, "s"));
            long looked = time.nanos();
            second.controller.reports();
            rows.add(Row.of("reports", "all workloads looked at once, as for the console", seconds(time.since(looked)),
                    "s"));
        } finally {
            second.close();
        }
    }

    private List<Workload> wish() {
        StringBuilder text = new StringBuilder("workloads:\n  processes:\n");
        for (int i = 0; i < workloads; i++) {
            text.append("    - {name: w-").append(i)
                    .append(", image: busybox, command: [run], resources: {cpuRequest: 10m, memoryRequest: 16Mi}}\n");
        }
        try {
            return ConfigReader.read("bench.yaml", text.toString(),
                    new ConfigSources(Optional.empty(), Map.of(), Map.of(), "bench")).config().workloads();
        } catch (InvalidConfigException e) {
            throw new IllegalStateException("our own workloads can't be read", e);
        }
    }

    /** A controller with connections of its own. */
    private final class Party implements AutoCloseable {
        private final RequestCount count = new RequestCount(time);
        private final Milestones milestones = new Milestones(workloads);
        private final KubernetesClient client;
        private final WorkloadController controller;

        Party(String id, List<Workload> wish) {
            Config config = new ConfigBuilder(Config.fromKubeconfig(folder.resolve("kubeconfig").toFile()))
                    .withRequestRetryBackoffLimit(0).build();
            client = new KubernetesClientBuilder().withConfig(config).withHttpClientFactory(count.factory()).build();
            controller = WorkloadController.start(client,
                    WorkloadSettings.of(new RenderIdentity(id, "bench", TENANT), "default", false), wish, clock, time,
                    milestones);
        }

        void awaitView() throws InterruptedException {
            while (!controller.synced()) {
                pause(Duration.ofMillis(50));
            }
        }

        @Override
        public void close() {
            controller.close();
            client.close();
        }
    }

    /** The owner, who has no rival here. */
    private record Owner(long epoch) implements Authority {
        @Override
        public <T extends @Nullable Object> T within(Duration bound, Ownership.Action<T, RuntimeException> action) {
            return action.run();
        }
    }

    private void pause(Duration span) throws InterruptedException {
        CountDownLatch passed = new CountDownLatch(1);
        time.after(span, passed::countDown);
        if (!passed.await(span.toSeconds() + 60, TimeUnit.SECONDS)) {
            throw new IllegalStateException("the timer does not run");
        }
    }

    /** In MiB, of what is in use. */
    private static double heap() {
        ManagementFactory.getMemoryMXBean().gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed() / MEBI;
    }

    private static Duration processorTime() {
        return ManagementFactory.getOperatingSystemMXBean() instanceof com.sun.management.OperatingSystemMXBean system
                ? Duration.ofNanos(system.getProcessCpuTime())
                : Duration.ZERO;
    }

    private static double seconds(Duration duration) {
        return duration.toNanos() / 1e9;
    }
}

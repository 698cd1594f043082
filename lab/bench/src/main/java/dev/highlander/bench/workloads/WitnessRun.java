package dev.highlander.bench.workloads;

import static dev.highlander.bench.workloads.Meters.pause;
import static dev.highlander.bench.workloads.Meters.seconds;

import dev.highlander.bench.api.Machine;
import dev.highlander.bench.cluster.ClusterReport;
import dev.highlander.bench.cluster.ClusterReport.Row;
import dev.highlander.bench.election.Child;
import dev.highlander.bench.load.LoadException;
import dev.highlander.guard.lease.KubernetesApi;
import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.connection.Kubeconfigs;
import dev.highlander.workloads.base.api.ClientApi;
import io.fabric8.kubernetes.client.ConfigBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/**
 * Measures the cost of one real controller process as the only witness for many {@link SimulatedHolder}s, first with a
 * tenth of them and then with all.
 */
public final class WitnessRun {
    private static final String MAIN = "dev.highlander.app.Main";
    private static final Duration LEASE = Duration.ofSeconds(15);
    /** After so long without a renewal, a gate sends the stop signal. */
    private static final Duration STOP_SIGNAL = LEASE.multipliedBy(85).dividedBy(100);
    /** The measurement window, in which every holder writes its Lease once. */
    private static final Duration WINDOW = LeaseRecord.LONGEST_WRITE_INTERVAL.plus(LEASE.dividedBy(6));
    private static final Duration START_TIMEOUT = Duration.ofMinutes(2);
    private static final int STARTING_AT_ONCE = 32;

    private final int holders;
    private final List<String> flags;
    private final Path folder;
    private final TimeSource time;
    private final InstantSource clock;
    private final Consumer<String> progress;
    private final List<Row> rows = new CopyOnWriteArrayList<>();
    private final Machine machine = Machine.look();
    private final Instant began;
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<IOException> failures = new ConcurrentLinkedQueue<>();
    private final LongAccumulator longestGap = new LongAccumulator(Math::max, 0);
    private final LongAdder requests = new LongAdder();

    /** The parameters are those of {@link WorkloadsRun}. */
    public WitnessRun(int holders, List<String> flags, Path folder, TimeSource time, InstantSource clock,
            Consumer<String> progress) {
        this.holders = holders;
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
                "%,d holders with a lease of %d s and a socket each; they, their witness and the cluster are three processes.",
                holders, LEASE.toSeconds()), Map.of("holders", holders), rows);
    }

    /**
     * Measures everything.
     *
     * @throws LoadException if a holder finds no witness
     */
    public ClusterReport run() throws LoadException, IOException, InterruptedException {
        try (SimulatedCluster cluster = SimulatedCluster.start("witness", 1, flags, folder, time);
                Child controller = startController(cluster.kubeconfig());
                KubernetesClient client = new KubernetesClientBuilder().withConfig(
                        new ConfigBuilder(Kubeconfigs.read(cluster.kubeconfig())).withRequestRetryBackoffLimit(0)
                                .build())
                        .build()) {
            KubernetesApi direct = new ClientApi(client, LEASE.dividedBy(3));
            KubernetesApi api = (method, path, body) -> {
                requests.increment();
                return direct.send(method, path, body);
            };
            try {
                double few = measure("few", Math.ceilDiv(holders, 10), api, controller);
                double all = measure("all", holders, api, controller);
                rows.add(Row.of("cpu-ratio", "CPU for each holder, of all beside a tenth", all / few, "×").atMost(1.2));
            } finally {
                threads.forEach(Thread::interrupt);
                for (Thread thread : threads) {
                    thread.join();
                }
            }
        }
        return report();
    }

    private Child startController(Path kubeconfig) throws IOException {
        Path config = Files.writeString(folder.resolve("config.yaml"), "allNamespaces: true\n");
        return Child.start("controller",
                Child.jvm(flags, System.getProperty("java.class.path"), MAIN,
                        List.of("controller", "--kubeconfig", kubeconfig.toString(), "--config", config.toString(),
                                "--storage-type", "lease", "--port", "0")),
                folder.resolve("controller.log"));
    }

    /** Returns the controller's CPU for each holder. The longest gap includes the time in which the holders are added. */
    private double measure(String id, int count, KubernetesApi api, Child controller)
            throws LoadException, InterruptedException {
        String of = String.format(Locale.ROOT, "%,d holders", count);
        progress.accept("starting " + of);
        growTo(count, api);
        progress.accept("measuring " + of);
        pause(time, LEASE);
        Duration before = controller.processorTime();
        requests.reset();
        pause(time, WINDOW);
        double cpu = seconds(controller.processorTime().minus(before)) / seconds(WINDOW) / count * 1e6;
        rows.add(Row.of(id + "-cpu", of + ": controller's CPU for each", cpu, "µs/s"));
        rows.add(Row.of(id + "-requests", of + ": their API requests", requests.sum() / seconds(WINDOW), "/s"));
        rows.add(Row.of(id + "-gap", of + ": longest time without a renewal", longestGap.getThenReset() / 1e9, "s")
                .atMost(seconds(STOP_SIGNAL)));
        return cpu;
    }

    private void growTo(int count, KubernetesApi api) throws LoadException, InterruptedException {
        Semaphore starting = new Semaphore(STARTING_AT_ONCE);
        while (threads.size() < count) {
            acquire(starting, 1);
            String name = "guard.process.holder-" + threads.size();
            threads.add(Thread.ofVirtual().name(name).start(() -> {
                try {
                    SimulatedHolder holder = new SimulatedHolder(name, LEASE, api, time, clock);
                    holder.start();
                    starting.release();
                    holder.run(longestGap);
                } catch (InterruptedException _) {
                    Thread.currentThread().interrupt(); // the run is over
                } catch (IOException e) {
                    failures.add(e);
                }
            }));
        }
        acquire(starting, STARTING_AT_ONCE);
    }

    private void acquire(Semaphore starting, int permits) throws LoadException, InterruptedException {
        if (!starting.tryAcquire(permits, START_TIMEOUT.toSeconds(), TimeUnit.SECONDS) || !failures.isEmpty()) {
            throw new LoadException(
                    "one of the first " + threads.size() + " holders has failed, or has no witness after "
                            + START_TIMEOUT.toSeconds() + " s; each needs a file descriptor (ulimit -n)",
                    failures.peek());
        }
    }
}

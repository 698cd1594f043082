package dev.highlander.bench.api;

import dev.highlander.bench.cluster.ClusterReport.Row;
import dev.highlander.bench.election.OpenedStore;
import dev.highlander.bench.election.StoreAddress;
import dev.highlander.bench.load.ClosedLoop;
import dev.highlander.bench.load.LoadException;
import dev.highlander.bench.load.OpenLoop;
import dev.highlander.bench.load.OpenLoop.Outcome;
import dev.highlander.bench.load.Script;
import dev.highlander.bench.server.RunningServer;
import dev.highlander.ownership.LeaseManager;
import dev.highlander.ownership.Loss;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.OwnershipListener;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.function.Consumer;

/**
 * Finds the server's peak rate with closed-loop clients, then offers ten times that in an open loop while electors hold Leases.
 *
 * <p>The load generator shares the machine with the server, so a request must cost much more to serve than to send and reject: it is a
 * list whose label selector picks a few of many ConfigMaps.
 */
final class OverloadScenario {
    private static final int OBJECTS = 100_000;
    private static final int MULTIPLE = 10;
    private static final int CONNECTIONS = 3000;
    private static final int LEASES = 20;
    private static final List<Integer> PEAK_CLIENTS = List.of(16, 2, 4, 16);
    private static final Duration PEAK_ROUND = Duration.ofSeconds(4);
    private static final Duration OVERLOAD = Duration.ofMinutes(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LEASE_TTL = Duration.ofSeconds(5);
    private static final double MEBI = 1 << 20;

    private final RunningServer server;
    private final Target target;
    private final Path kubeconfig;
    private final Duration duration;
    private final Consumer<String> progress;

    OverloadScenario(RunningServer server, Target target, Path kubeconfig, int divisor, Consumer<String> progress) {
        this.server = server;
        this.target = target;
        this.kubeconfig = kubeconfig;
        this.duration = OVERLOAD.dividedBy(divisor);
        this.progress = progress;
    }

    List<Row> run() throws LoadException, InterruptedException {
        progress.accept("creating " + OBJECTS + " ConfigMaps");
        ObjectSet.createVaried(target, "configmaps", OBJECTS, i -> """
                {"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"item-%s",
                "labels":{"app":"bench","tier":"t%s","group":"g%s"}},"data":{"key":"value"}}""".formatted(i, i % 3,
                i / 5));
        Script list = new Scripts.Read(
                target.collection("configmaps") + "?labelSelector=app%3Dbench,tier!%3Dnone,group%3Dg7");
        Holder holder = new Holder();
        try (OpenedStore store = new StoreAddress.Kubernetes(kubeconfig, null, target.namespace()).open(LEASE_TTL,
                target.time());
                LeaseManager electors = LeaseManager.over(store.store(), target.time()).as("bench")
                        .with(config -> config.ttl(LEASE_TTL)).open()) {
            for (int i = 0; i < LEASES; i++) {
                electors.campaign("lease-" + i, holder);
            }
            if (!holder.acquired.await(1, TimeUnit.MINUTES)) {
                throw new LoadException("the electors did not acquire their Leases within a minute", null);
            }
            progress.accept("opening " + CONNECTIONS + " connections");
            try (OpenLoop loop = OpenLoop.connect(target.endpoint(), CONNECTIONS, target.time())) {
                List<Row> rows = overload(loop, list, peak(list));
                rows.add(Row.of("leases-lost", "losses of %s Leases with a TTL of %s s".formatted(LEASES,
                        LEASE_TTL.toSeconds()), holder.lost.get(), "").atMost(0));
                return rows;
            }
        }
    }

    /** The best rate of several numbers of clients; the first round warms the server up. */
    private double peak(Script script) throws LoadException, InterruptedException {
        double peak = 0;
        for (int clients : PEAK_CLIENTS) {
            try (ClosedLoop loop = ClosedLoop.connect(target.endpoint(), Collections.nCopies(clients, script),
                    target.time())) {
                double rate = loop.run(PEAK_ROUND, Integer.MAX_VALUE).rate();
                progress.accept(String.format(Locale.ROOT, "%d clients: %,.0f/s", clients, rate));
                peak = Math.max(peak, rate);
            }
        }
        return peak;
    }

    private List<Row> overload(OpenLoop loop, Script script, double peak) throws InterruptedException {
        double rate = MULTIPLE * peak;
        int requests = (int) Math.ceil(rate * duration.toSeconds());
        progress.accept(String.format(Locale.ROOT, "offering %,.0f/s for %d s", rate, duration.toSeconds()));
        long before = server.residentBytes().orElse(0);
        LongAccumulator most = new LongAccumulator(Math::max, before);
        OpenLoop.Result result;
        try (ScheduledExecutorService sampler = Executors
                .newSingleThreadScheduledExecutor(Thread.ofPlatform().name("memory-sampler").daemon().factory())) {
            var _ = sampler.scheduleAtFixedRate(() -> server.residentBytes().ifPresent(most::accumulate), 0, 250,
                    TimeUnit.MILLISECONDS);
            result = loop.run(script, rate, requests, TIMEOUT);
        }
        double offered = (requests - result.count(Outcome.UNSENT)) / (double) duration.toSeconds();
        double goodput = result.count(Outcome.SERVED) / (result.elapsed().toNanos() / 1e9);
        List<Row> rows = new ArrayList<>(List.of(Row.of("peak", "peak rate, closed loop", peak, "/s"),
                Row.of("offered", "sent in %s s, open loop".formatted(duration.toSeconds()), offered, "/s"),
                Row.of("offered-ratio", "multiple of the peak", offered / peak, "").atLeast(MULTIPLE),
                Row.of("goodput", "goodput: served within %s s".formatted(TIMEOUT.toSeconds()), goodput, "/s"),
                Row.of("goodput-ratio", "goodput over the peak", goodput / peak, "").atLeast(0.8),
                Row.of("served-p50", "median of those served", millis(result, Outcome.SERVED, 0.5), "ms"),
                Row.of("served-p99", "p99 of those served", millis(result, Outcome.SERVED, 0.99), "ms"),
                count("rejected", "429 with Retry-After", result, Outcome.REJECTED),
                Row.of("rejected-p99", "p99 of those rejected", millis(result, Outcome.REJECTED, 0.99), "ms"),
                count("late", "responses after the timeout", result, Outcome.LATE).atMost(0),
                count("failed", "other responses and broken connections", result, Outcome.FAILED)
                        .atMost(0)));
        if (before > 0) {
            rows.add(Row.of("resident-before", "resident memory before", before / MEBI, "MiB"));
            rows.add(Row.of("resident-most", "resident memory at most", most.get() / MEBI, "MiB"));
        }
        return rows;
    }

    private static Row count(String id, String what, OpenLoop.Result result, Outcome outcome) {
        return Row.of(id, what, (double) result.count(outcome), "");
    }

    private static double millis(OpenLoop.Result result, Outcome outcome, double percentile) {
        return result.latencies(outcome).percentile(percentile) / 1e6;
    }

    /** Counts the Leases acquired and lost. */
    private static final class Holder implements OwnershipListener {
        final CountDownLatch acquired = new CountDownLatch(LEASES);
        final AtomicInteger lost = new AtomicInteger();

        @Override
        public void gained(Ownership ownership) {
            acquired.countDown();
        }

        @Override
        public void lost(Ownership ownership, Loss loss) {
            lost.incrementAndGet();
        }
    }
}

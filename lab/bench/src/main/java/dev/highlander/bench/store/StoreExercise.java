package dev.highlander.bench.store;

import dev.highlander.bench.load.Histogram;
import dev.highlander.bench.raft.node.WriteLoad;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The workload that the benchmark runs against every store.
 * <ol>
 * <li>Creates: each client creates new keys in a closed loop.
 * <li>Updates: each client updates its own eight keys, conditional on their revisions.
 * <li>Watches: one client creates a key, and waits until a watcher has seen it. Latency counts from the request.
 * </ol>
 */
public final class StoreExercise {
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final StoreTarget target;
    private final StoreBenchOptions options;
    private final TimeSource time;
    private final Found found;

    /** Receives the results. */
    @FunctionalInterface
    public interface Found {
        /**
         * Receives one result.
         *
         * @param what {@code create}, {@code update} or {@code watch}
         * @param clients the number of concurrent clients
         */
        void row(String what, int clients, WriteLoad.Figures figures);
    }

    /** Prepares the workload for one store. */
    public StoreExercise(StoreTarget target, StoreBenchOptions options, TimeSource time, Found found) {
        this.target = target;
        this.options = options;
        this.time = time;
        this.found = found;
    }

    /** Runs each measurement after an identical warm-up. */
    public void run() throws Exception {
        AtomicLong names = new AtomicLong();
        for (int clients : options.clients()) {
            measure("create", clients, (_, value) -> target.create("created-" + names.incrementAndGet(), value));
        }
        for (int clients : options.clients()) {
            Map<String, Long> known = new ConcurrentHashMap<>();
            measure("update", clients, (key, value) -> {
                String name = "updated-by-" + clients + "-" + key;
                Long read = known.get(name);
                return (read == null ? target.create(name, value) : target.update(name, read, value))
                        .thenAccept(revision -> known.put(name, revision));
            });
        }
        watch("warm-up-");
        found.row("watch", 1, watch("watched-"));
    }

    private void measure(String what, int clients, WriteLoad.Target writes) throws InterruptedException {
        WriteLoad.run(writes, clients, options.length(), options.valueBytes(), time);
        found.row(what, clients, WriteLoad.run(writes, clients, options.length(), options.valueBytes(), time));
    }

    private WriteLoad.Figures watch(String prefix) throws Exception {
        String value = "x".repeat(options.valueBytes());
        BlockingQueue<String> changed = new LinkedBlockingQueue<>();
        Histogram times = new Histogram();
        long began = time.nanos();
        try (AutoCloseable _ = target.watch(changed::add)) {
            for (int i = 0; time.since(began).compareTo(options.length()) < 0; i++) {
                String key = prefix + i;
                long sent = time.nanos();
                CompletableFuture<Long> answer = target.create(key, value).toCompletableFuture();
                for (String seen = ""; !seen.equals(key);) {
                    seen = changed.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
                    if (seen == null) {
                        throw new IllegalStateException(
                                "the watcher has not seen " + key + " within " + TIMEOUT.toSeconds() + " s");
                    }
                }
                times.record(time.nanos() - sent);
                answer.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
            }
        }
        return new WriteLoad.Figures(times.count(), 0, time.nanos() - began, times.percentile(0.5),
                times.percentile(0.99), times.max(), "");
    }

    /** The names of the operations, in the order of measurement. */
    static List<String> kinds() {
        return List.of("create", "update", "watch");
    }
}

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
 * What every store has to do:
 *
 * <ol>
 * <li>creations: each client creates another key as soon as it is answered;
 * <li>updates: each client replaces the values of eight keys of its own, on condition of the revision that it knows;
 * <li>watches: one client creates a key, and the next one when a watcher elsewhere has seen it; counted from the question.
 * </ol>
 */
public final class StoreExercise {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final StoreTarget target;
    private final StoreBenchOptions options;
    private final TimeSource time;
    private final Found found;

    /** Takes what was measured. */
    @FunctionalInterface
    public interface Found {
        /**
         * A row.
         *
         * @param what {@code create}, {@code update} or {@code watch}
         * @param clients how many at once
         */
        void row(String what, int clients, WriteLoad.Figures figures);
    }

    /** An exercise for a store. */
    public StoreExercise(StoreTarget target, StoreBenchOptions options, TimeSource time, Found found) {
        this.target = target;
        this.options = options;
        this.time = time;
        this.found = found;
    }

    /** Measures, each row after a warm-up of the same kind and length. */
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
                    seen = changed.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                    if (seen == null) {
                        throw new IllegalStateException(
                                "the watcher has not seen " + key + " within " + PATIENCE.toSeconds() + " s");
                    }
                }
                times.record(time.nanos() - sent);
                answer.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
            }
        }
        return new WriteLoad.Figures(times.count(), 0, time.nanos() - began, times.percentile(0.5),
                times.percentile(0.99), times.max(), "");
    }

    /** The names of what is measured, in this order. */
    static List<String> kinds() {
        return List.of("create", "update", "watch");
    }
}

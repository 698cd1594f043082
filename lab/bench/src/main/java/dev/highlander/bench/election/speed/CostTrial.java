package dev.highlander.bench.election.speed;

import dev.highlander.bench.election.ElectionException;
import dev.highlander.bench.election.StoreAddress;
import dev.highlander.bench.election.Waiting;
import dev.highlander.ownership.time.TimeSource;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Measures the CPU use and store load of one process that holds many leases. */
final class CostTrial {
    static final Duration ACQUIRE_TIMEOUT = Duration.ofMinutes(3);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(500);
    /** The windows to skip for JIT warm-up. Each lease is renewed twice per window. */
    private static final int WARM_UP_WINDOWS = 3;

    private final String server;
    private final @Nullable StoreAddress address;
    private final SpeedOptions options;
    private final Path folder;
    private final TimeSource time;
    private final Consumer<String> progress;

    /**
     * Creates a trial for one store.
     *
     * @param server the store's name
     * @param address its address; null for the in-process store
     */
    CostTrial(String server, @Nullable StoreAddress address, SpeedOptions options, Path folder, TimeSource time,
            Consumer<String> progress) {
        this.server = server;
        this.address = address;
        this.options = options;
        this.folder = folder;
        this.time = time;
        this.progress = progress;
    }

    /** A sample of all counters. */
    private record Sample(long nanos, Duration processor, Holder.Count holder, StoreMeter.@Nullable Reading store) {}

    /**
     * Acquires the leases, and measures the cost of holding them.
     *
     * @param release whether to release them at the end, which a temporary store does not need
     */
    CostRow run(String prefix, int count, boolean release) throws ElectionException, IOException, InterruptedException {
        Optional<StoreMeter> meter = address == null ? Optional.empty() : StoreMeter.of(address);
        try (HolderProcess holder = HolderProcess.start(address, prefix, count, options.heldTtl(), folder)) {
            long began = time.nanos();
            boolean all = holder.awaitAll(count, ACQUIRE_TIMEOUT, POLL_INTERVAL, time);
            String note = all ? null : "not all taken within " + ACQUIRE_TIMEOUT.toSeconds() + " s";
            progress.accept(String.format(Locale.ROOT, "%s: %,d leases taken in %.1f s", server, holder.count().held(),
                    time.since(began).toMillis() / 1e3));
            Waiting.pause(time, options.window().multipliedBy(WARM_UP_WINDOWS));
            List<Sample> samples = new ArrayList<>();
            samples.add(sample(holder, meter));
            for (int round = 0; round < options.rounds(); round++) {
                Waiting.pause(time, options.window());
                samples.add(sample(holder, meter));
            }
            CostRow row = row(count, samples, note);
            progress.accept(String.format(Locale.ROOT, "%s: %,d leases, %.1f %% of a core", server, row.held(),
                    row.processor() * 100));
            if (release) {
                holder.end();
            }
            return row;
        } finally {
            meter.ifPresent(StoreMeter::close);
        }
    }

    private Sample sample(HolderProcess holder, Optional<StoreMeter> meter)
            throws ElectionException, InterruptedException {
        Holder.Count count = holder.count();
        return new Sample(time.nanos(), holder.processorTime(), count, meter.isEmpty() ? null : meter.get().read());
    }

    private CostRow row(int count, List<Sample> samples, @Nullable String note) {
        List<Double> processor = new ArrayList<>();
        List<Double> batches = new ArrayList<>();
        List<Double> requests = new ArrayList<>();
        List<Double> operations = new ArrayList<>();
        for (int i = 1; i < samples.size(); i++) {
            Sample before = samples.get(i - 1);
            Sample after = samples.get(i);
            double seconds = (after.nanos() - before.nanos()) / 1e9;
            processor.add(after.processor().minus(before.processor()).toNanos() / 1e9 / seconds);
            batches.add((after.holder().batches() - before.holder().batches()) / seconds);
            if (after.store() != null && before.store() != null) {
                requests.add((after.store().requests() - before.store().requests()) / seconds);
                operations.add((after.store().operations() - before.store().operations()) / seconds);
            }
        }
        Holder.Count first = samples.getFirst().holder();
        Holder.Count last = samples.getLast().holder();
        return new CostRow(server, count, last.held(), Percentiles.median(processor), Percentiles.median(batches),
                middle(requests), middle(operations), last.changes() - first.changes(), note);
    }

    private static Optional<Double> middle(List<Double> rates) {
        return rates.isEmpty() ? Optional.empty() : Optional.of(Percentiles.median(rates));
    }
}

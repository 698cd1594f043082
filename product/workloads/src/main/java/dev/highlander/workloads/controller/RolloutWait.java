package dev.highlander.workloads.controller;

import dev.highlander.workloads.pipeline.cache.KilledPrograms;
import dev.highlander.workloads.pipeline.plan.Turn;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Waits until orders or an edit have taken effect on several workloads. It polls, so it outlasts a change of controllers. Not thread-safe. */
public final class RolloutWait {
    /** How long {@code --wait} waits by default. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(10);

    private static final Duration PERIOD = Duration.ofMillis(250);
    /** Many workloads are polled less often, so that waiting for them costs less than starting them. */
    private static final Duration PERIOD_FOR_EACH = Duration.ofMillis(30);

    private final List<Awaited> awaited = new ArrayList<>();

    /** Reads the rollout of one workload. After an exception it is asked again. */
    public interface Source {
        Rollout read() throws IOException, InterruptedException;
    }

    private record Awaited(String name, Source source, OrderProgress progress) {}

    /** Notes the state of a workload, before its order is sent. */
    public void add(String name, String order, Rollout before, Source source) {
        awaited.add(new Awaited(name, source, new OrderProgress(order, before)));
    }

    /** Passes on a line for each result, and returns whether all have succeeded. */
    public boolean await(Duration limit, LongSupplier nanos, Consumer<String> out, Consumer<String> err) {
        long start = nanos.getAsLong();
        Supplier<Duration> elapsed = () -> Duration.ofNanos(nanos.getAsLong() - start);
        // The copies that wait for the same failed one share a line.
        Map<String, List<String>> held = new LinkedHashMap<>();
        boolean failed = false;
        try {
            while (!awaited.isEmpty() && elapsed.get().compareTo(limit) < 0) {
                Thread.sleep(
                        Collections.max(List.of(PERIOD, PERIOD_FOR_EACH.multipliedBy(Math.min(awaited.size(), 100)))));
                for (Awaited workload : List.copyOf(awaited)) {
                    if (!poll(workload, elapsed)) {
                        continue;
                    }
                    awaited.remove(workload);
                    OrderProgress progress = workload.progress;
                    failed |= progress.hasFailed();
                    if (progress.wasKilled()) {
                        err.accept("warning: " + workload.name + ": " + KilledPrograms.NOTE
                                + "; have it end on its stop signal, or raise `terminationGracePeriod`");
                    }
                    if (!progress.hasFailed()) {
                        out.accept(workload.name + " " + progress.message());
                    } else if (progress.message().startsWith(Turn.KEEPS_OLD)) {
                        held.computeIfAbsent(progress.message(), _ -> new ArrayList<>()).add(workload.name);
                    } else {
                        err.accept("highlander: " + workload.name + " has failed: " + progress.message());
                        progress.output().forEach(line -> err.accept("  " + line));
                    }
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
        held.forEach((message, names) -> err.accept("highlander: " + names.getFirst()
                + (names.size() > 1 ? ", like " + (names.size() - 1) + " more, " : " ") + message));
        awaited.forEach(workload -> err
                .accept("highlander: gave up waiting for " + workload.name + ": " + workload.progress.obstacle()));
        return !failed && awaited.isEmpty();
    }

    /** Returns whether the result is final. */
    private static boolean poll(Awaited workload, Supplier<Duration> elapsed) throws InterruptedException {
        try {
            return workload.progress.observe(workload.source.read(), elapsed.get());
        } catch (IOException e) {
            workload.progress.unknown(String.valueOf(e.getMessage()));
            return false;
        }
    }
}

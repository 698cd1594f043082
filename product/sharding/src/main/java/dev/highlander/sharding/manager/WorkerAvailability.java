package dev.highlander.sharding.manager;

import dev.highlander.sharding.scale.Demand;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** Which of a StatefulSet's workers scaling can count on. Not thread-safe. */
final class WorkerAvailability {
    /** By ordinal, in nanoseconds of a monotonic clock. */
    private final Map<Integer, Long> missingSince = new HashMap<>();

    /**
     * The workers at one moment.
     *
     * @param unusable see {@link Demand#unusable}
     * @param settled false while a worker may just be starting, or none reports a load
     */
    record Snapshot(Set<Integer> unusable, boolean settled) {}

    /**
     * Classifies the ordinals below {@code desired}. Of the missing workers above the last ready one, only the first
     * gets a substitute: if that does not start either, as under a quota, more would not help.
     *
     * @param grace how long to wait for a missing worker
     */
    Snapshot observe(int desired, Set<Integer> ready, Set<Integer> drained, Duration grace, long now) {
        List<Integer> missing = IntStream.range(0, desired).boxed()
                .filter(ordinal -> !ready.contains(ordinal) && !drained.contains(ordinal)).toList();
        missingSince.keySet().retainAll(Set.copyOf(missing));
        missing.forEach(ordinal -> missingSince.putIfAbsent(ordinal, now));
        int lastReady = ready.stream().max(Comparator.naturalOrder()).orElse(-1);
        Set<Integer> unusable = new HashSet<>(drained);
        for (int ordinal : missing) {
            unusable.add(ordinal);
            if (ordinal > lastReady) {
                break;
            }
        }
        boolean starting = missingSince.values().stream().anyMatch(since -> now - since < grace.toNanos());
        return new Snapshot(unusable, !starting && (missing.isEmpty() || !ready.isEmpty()));
    }
}

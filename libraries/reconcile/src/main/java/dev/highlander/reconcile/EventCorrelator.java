package dev.highlander.reconcile;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Deduplicates and rate-limits Events, like client-go's event correlator. An occurrence creates an Event, increments
 * the count of an existing one, or is dropped. Does no I/O and reads no clock.
 *
 * <p>The limits are Kubernetes': a burst of 25 writes per object, then one every five minutes, so a failing loop cannot
 * flood the store. Both caches are bounded, with LRU eviction. Not thread-safe.
 */
final class EventCorrelator {
    static final int KNOWN_EVENTS = 4096;
    static final int BURST = 25;
    static final Duration REFILL = Duration.ofMinutes(5);
    /** The TTL of Events. An older Event may have been deleted, so it is recreated. */
    static final Duration TTL = Duration.ofHours(1);

    private final Map<Occurrence, Known> known = bounded(KNOWN_EVENTS);
    private final Map<String, Bucket> buckets = bounded(KNOWN_EVENTS);

    /** The deduplication key: equal occurrences share one Event. */
    record Occurrence(String involvedUid, NamespacedName involved, String kind, String type, String reason,
            String message) {}

    private record Known(String eventName, int count, long lastNanos) {}

    private record Bucket(double tokens, long atNanos) {}

    sealed interface Decision {
        record Create() implements Decision {}

        record Count(String eventName, int count) implements Decision {}

        record Drop() implements Decision {}
    }

    Decision decide(Occurrence occurrence, long now) {
        if (!spend(occurrence.kind() + " " + occurrence.involved() + " " + occurrence.involvedUid(), now)) {
            return new Decision.Drop();
        }
        Known before = known.get(occurrence);
        if (before == null || now - before.lastNanos > TTL.toNanos()) {
            return new Decision.Create();
        }
        return new Decision.Count(before.eventName, before.count + 1);
    }

    /** Records that the Event was written with this count. */
    void stored(Occurrence occurrence, String eventName, int count, long now) {
        known.put(occurrence, new Known(eventName, count, now));
    }

    /** Records that the Event no longer exists. */
    void lost(Occurrence occurrence) {
        known.remove(occurrence);
    }

    private boolean spend(String object, long now) {
        @Nullable
        Bucket bucket = buckets.get(object);
        double tokens = bucket == null
                ? BURST
                : Math.min(BURST, bucket.tokens + (double) (now - bucket.atNanos) / REFILL.toNanos());
        buckets.put(object, new Bucket(tokens >= 1 ? tokens - 1 : tokens, now));
        return tokens >= 1;
    }

    private static <K, V> Map<K, V> bounded(int size) {
        return new LinkedHashMap<>(64, 0.75f, true) {
            @Override
            protected boolean removeEldestEntry(Map.Entry<K, V> eldest) {
                return size() > size;
            }
        };
    }
}

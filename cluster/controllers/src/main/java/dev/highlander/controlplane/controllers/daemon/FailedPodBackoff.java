package dev.highlander.controlplane.controllers.daemon;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.Backoff;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The per-node backoff for replacing failed daemon pods. Without it, a node that rejects the pod would cause a hot
 * loop. Thread-safe.
 */
final class FailedPodBackoff {
    /** As in Kubernetes: 1 s, doubling to 15 min. */
    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), 2, Duration.ofMinutes(15), 0);
    /** The backoff resets after this long without a failure. */
    private static final Duration RESET_AFTER = Duration.ofMinutes(30);

    private final TimeSource time;
    private final ConcurrentHashMap<Place, Failures> failing = new ConcurrentHashMap<>();

    private record Place(String set, String node) {}

    private record Failures(int times, long last) {}

    FailedPodBackoff(TimeSource time) {
        this.time = time;
    }

    /** Returns the remaining backoff; zero or less if the pod may be replaced now. */
    Duration hold(String set, String node) {
        Failures known = failing.get(new Place(set, node));
        return known == null ? Duration.ZERO : BACKOFF.delay(known.times, 0).minus(time.since(known.last));
    }

    /** Notes that a failed pod is replaced. */
    void replaced(String set, String node) {
        failing.values().removeIf(known -> time.since(known.last).compareTo(RESET_AFTER) > 0);
        failing.merge(new Place(set, node), new Failures(1, time.nanos()),
                (known, fresh) -> new Failures(known.times + 1, fresh.last));
    }
}

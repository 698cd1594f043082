package dev.highlander.workloads.guard.lease;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Nodes on which a lease of any workload has expired or is about to. When several nodes fail at once, Kubernetes offers them to the scheduler for most of a
 * minute, and it prefers them once their pods are removed. Thread-safe.
 */
final class SuspectNodes {
    /** Each name adds about 70 bytes to a new pod. */
    private static final int MOST = 200;

    private final InstantSource clock;
    /** Guarded by this. */
    private final Map<String, Instant> suspects = new HashMap<>();

    SuspectNodes(InstantSource clock) {
        this.clock = clock;
    }

    synchronized void suspect(String node, Instant until) {
        if (!node.isEmpty() && until.isAfter(clock.instant())) {
            suspects.merge(node, until, (one, other) -> one.isAfter(other) ? one : other);
        }
    }

    /** The present suspects by name; of too many, the latest. */
    synchronized List<String> names() {
        Instant now = clock.instant();
        suspects.values().removeIf(until -> !until.isAfter(now));
        return suspects.entrySet().stream().sorted(Map.Entry.comparingByValue(Comparator.reverseOrder())).limit(MOST)
                .map(Map.Entry::getKey).sorted().toList();
    }
}

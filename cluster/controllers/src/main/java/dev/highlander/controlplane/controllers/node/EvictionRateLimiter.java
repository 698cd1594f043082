package dev.highlander.controlplane.controllers.node;

import dev.highlander.controlplane.controllers.node.NodeTaints.EvictionDecision;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;

/**
 * Rate-limits evictions from unhealthy nodes by zone, as Kubernetes does: the more nodes are unhealthy, the more likely
 * the control plane is at fault. Thread-safe.
 *
 * <p>The normal rate is one node per 10 s. If at least three nodes and 55% of a zone are unhealthy, it is one per 100 s
 * in a zone of more than 50 nodes, and zero in a smaller one. If all nodes of all zones are unhealthy, evictions stop,
 * including those in progress.
 */
final class EvictionRateLimiter {
    private static final Duration NORMAL = Duration.ofSeconds(10);
    private static final Duration SLOW = Duration.ofSeconds(100);
    private static final int LARGE = 50;
    private static final double PARTIAL = 0.55;

    /** When eviction last began in each zone. Guarded by this. */
    private final Map<String, Long> begun = new HashMap<>();

    /**
     * A zone's health.
     *
     * @param ready the number of ready nodes
     * @param notReady the number of other nodes
     */
    record Zone(int ready, int notReady) {
        boolean fullyDisrupted() {
            return ready == 0 && notReady > 0;
        }

        boolean partial() {
            return notReady > 2 && (double) notReady / (ready + notReady) >= PARTIAL;
        }

        /** This zone with one more node. */
        Zone plus(boolean nodeReady) {
            return nodeReady ? new Zone(ready + 1, notReady) : new Zone(ready, notReady + 1);
        }
    }

    /** Decides whether eviction from an unhealthy node in {@code zone} may begin now, and records it if so. */
    synchronized EvictionDecision ask(String zone, Map<String, Zone> zones, long now) {
        Collection<Zone> all = zones.values();
        if (all.stream().allMatch(Zone::fullyDisrupted)) {
            return EvictionDecision.STOP;
        }
        Zone own = zones.getOrDefault(zone, new Zone(0, 0));
        Duration pace = NORMAL;
        if (!own.fullyDisrupted() && own.partial()) {
            if (own.ready + own.notReady <= LARGE) {
                return EvictionDecision.HOLD;
            }
            pace = SLOW;
        }
        Long last = begun.get(zone);
        if (last != null && now - last < pace.toNanos()) {
            return EvictionDecision.HOLD;
        }
        begun.put(zone, now);
        return EvictionDecision.BEGIN;
    }
}

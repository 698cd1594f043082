package dev.highlander.controlplane.controllers.node;

import dev.highlander.controlplane.controllers.node.NodeTaints.Clearing;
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
final class ClearingPace {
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
     * @param troubled the number of other nodes
     */
    record Zone(int ready, int troubled) {
        boolean dark() {
            return ready == 0 && troubled > 0;
        }

        boolean partial() {
            return troubled > 2 && (double) troubled / (ready + troubled) >= PARTIAL;
        }

        /** This zone with one more node. */
        Zone plus(boolean nodeReady) {
            return nodeReady ? new Zone(ready + 1, troubled) : new Zone(ready, troubled + 1);
        }
    }

    /** Decides whether eviction from an unhealthy node in {@code zone} may begin now, and records it if so. */
    synchronized Clearing ask(String zone, Map<String, Zone> zones, long now) {
        Collection<Zone> all = zones.values();
        if (all.stream().allMatch(Zone::dark)) {
            return Clearing.STOP;
        }
        Zone own = zones.getOrDefault(zone, new Zone(0, 0));
        Duration pace = NORMAL;
        if (!own.dark() && own.partial()) {
            if (own.ready + own.troubled <= LARGE) {
                return Clearing.HOLD;
            }
            pace = SLOW;
        }
        Long last = begun.get(zone);
        if (last != null && now - last < pace.toNanos()) {
            return Clearing.HOLD;
        }
        begun.put(zone, now);
        return Clearing.BEGIN;
    }
}

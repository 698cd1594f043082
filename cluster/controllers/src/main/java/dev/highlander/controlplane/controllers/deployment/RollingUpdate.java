package dev.highlander.controlplane.controllers.deployment;

import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The next step of a rolling update: as many new pods as there may be, else as few old ones as there must be.
 *
 * <p>A step looks at sizes and at what was reported available only, so it is as good after a crash as before.
 */
final class RollingUpdate {
    private RollingUpdate() {}

    /** How large the current replica set may be, which has {@code size} now, or 0 if it has yet to be made. */
    static int grown(Limits limits, Lineage lineage, int size) {
        int room = limits.most() - Sizes.sum(lineage.all(), Sizes::wanted);
        return room > 0 && size < limits.replicas() && lineage.settled()
                ? size + Math.min(room, limits.replicas() - size)
                : size;
    }

    /** The sizes of the replica sets that change in this step, by name. */
    static Map<String, Integer> sizes(Limits limits, Lineage lineage, ReplicaSet current) {
        int size = Sizes.wanted(current);
        int next = size > limits.replicas() ? limits.replicas() : grown(limits, lineage, size);
        return next == size ? shrunk(limits, lineage, current) : Map.of(current.getMetadata().getName(), next);
    }

    /** Takes old pods away: first those that are not available, which no one misses, then as many others as can be spared. */
    private static Map<String, Integer> shrunk(Limits limits, Lineage lineage, ReplicaSet current) {
        List<ReplicaSet> old = lineage.old().stream().filter(set -> Sizes.wanted(set) > 0).toList();
        int idle = Sizes.sum(lineage.all(), Sizes::wanted) - limits.leastAvailable()
                - (Sizes.wanted(current) - Sizes.available(current));
        if (idle <= 0) {
            return Map.of();
        }
        Map<String, Integer> working = new HashMap<>();
        for (ReplicaSet set : old) {
            int gone = Math.min(idle, Sizes.wanted(set) - Sizes.available(set));
            working.put(set.getMetadata().getName(), Sizes.wanted(set) - gone);
            idle -= gone;
        }
        Map<String, Integer> sizes = new LinkedHashMap<>();
        int spare = Math.max(0, Sizes.sum(lineage.all(), Sizes::available) - limits.leastAvailable());
        for (ReplicaSet set : old) {
            int left = working.getOrDefault(set.getMetadata().getName(), 0);
            int gone = Math.min(spare, left);
            if (left - gone < Sizes.wanted(set)) {
                sizes.put(set.getMetadata().getName(), left - gone);
            }
            spare -= gone;
        }
        return sizes;
    }
}

package dev.highlander.controlplane.controllers.deployment;

import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The RollingUpdate strategy: scales the new ReplicaSet up as far as maxSurge allows, or else the old ones down as far
 * as maxUnavailable allows.
 *
 * <p>A step depends only on stored replica counts and statuses, so it is unaffected by a controller restart.
 */
final class RollingUpdate {
    private RollingUpdate() {}

    /**
     * Returns the size that the current ReplicaSet may grow to from {@code size}, which is 0 if it does not exist yet.
     */
    static int grown(Limits limits, DeploymentReplicaSets lineage, int size) {
        int room = limits.most() - Sizes.sum(lineage.all(), Sizes::wanted);
        return room > 0 && size < limits.replicas() && lineage.settled()
                ? size + Math.min(room, limits.replicas() - size)
                : size;
    }

    /** The sizes of the replica sets that change in this step, by name. */
    static Map<String, Integer> sizes(Limits limits, DeploymentReplicaSets lineage, ReplicaSet current) {
        int size = Sizes.wanted(current);
        int next = size > limits.replicas() ? limits.replicas() : grown(limits, lineage, size);
        return next == size ? shrunk(limits, lineage, current) : Map.of(current.getMetadata().getName(), next);
    }

    /** Scales old ReplicaSets down: first by their unavailable pods, then as far as maxUnavailable allows. */
    private static Map<String, Integer> shrunk(Limits limits, DeploymentReplicaSets lineage, ReplicaSet current) {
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
        return Collections.unmodifiableMap(sizes);
    }
}

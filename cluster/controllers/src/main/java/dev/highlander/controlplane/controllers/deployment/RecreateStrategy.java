package dev.highlander.controlplane.controllers.deployment;

import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * The Recreate strategy: scales all old ReplicaSets to zero, and scales up the new one only after the last old pod has
 * terminated.
 */
final class RecreateStrategy {
    private RecreateStrategy() {}

    /**
     * The sizes of the replica sets that change in this step, by name.
     *
     * @param occupied whether a replica set has pods that have not ended
     */
    static Map<String, Integer> sizes(Limits limits, DeploymentReplicaSets lineage, Predicate<ReplicaSet> occupied) {
        List<ReplicaSet> old = lineage.old().stream().filter(set -> Sizes.wanted(set) > 0).toList();
        if (!old.isEmpty()) {
            Map<String, Integer> sizes = new LinkedHashMap<>();
            old.forEach(set -> sizes.put(set.getMetadata().getName(), 0));
            return sizes;
        }
        ReplicaSet current = lineage.current();
        return current != null && Sizes.wanted(current) != limits.replicas() && cleared(lineage, occupied)
                ? Map.of(current.getMetadata().getName(), limits.replicas())
                : Map.of();
    }

    /** Whether no old pod is running or can still be created. */
    static boolean cleared(DeploymentReplicaSets lineage, Predicate<ReplicaSet> occupied) {
        return lineage.old().stream()
                .allMatch(set -> Sizes.wanted(set) == 0 && Sizes.settled(set) && !occupied.test(set));
    }
}

package dev.highlander.controlplane.controllers.deployment;

import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * Sizes a Deployment's ReplicaSets when its replica count changes, and while it is paused.
 *
 * <p>During a rollout they are scaled proportionally, so that scaling does not advance the rollout or give a bad
 * template a larger share.
 */
final class Scaling {
    private Scaling() {}

    /** Whether the Deployment's replica count has changed since its ReplicaSets were last scaled. */
    static boolean due(Limits limits, DeploymentReplicaSets lineage) {
        // Recreate has no proportions to keep.
        return limits.rolling() && lineage.active().stream().anyMatch(
                set -> Revisions.size(set, Revisions.DESIRED, limits.replicas()) != limits.replicas());
    }

    /**
     * Returns the new sizes by ReplicaSet name. Omitted ones stay unchanged.
     *
     * @param reported the Deployment's {@code status.replicas}
     * @param occupied whether a ReplicaSet has pods that have not terminated
     */
    static Map<String, Integer> sizes(Limits limits, DeploymentReplicaSets lineage, int reported,
            Predicate<ReplicaSet> occupied) {
        List<ReplicaSet> active = lineage.active();
        if (active.size() < 2) {
            ReplicaSet only = active.isEmpty() ? lineage.newest() : active.getFirst();
            boolean free = lineage.settled() && (limits.rolling()
                    || lineage.all().stream().noneMatch(set -> !set.equals(only) && occupied.test(set)));
            return only == null || (limits.replicas() > Sizes.wanted(only) && !free)
                    ? Map.of()
                    : Map.of(only.getMetadata().getName(), limits.replicas());
        }
        ReplicaSet current = lineage.current();
        if (current != null && Sizes.wanted(current) == limits.replicas()
                && Sizes.reportedAvailable(current) == limits.replicas()
                && Revisions.size(current, Revisions.DESIRED, 0) == limits.replicas()) {
            // The rollout is complete, apart from ReplicaSets that were adopted or scaled externally.
            Map<String, Integer> sizes = new LinkedHashMap<>();
            active.stream().filter(set -> !set.equals(current))
                    .forEach(set -> sizes.put(set.getMetadata().getName(), 0));
            sizes.put(current.getMetadata().getName(), limits.replicas());
            return Collections.unmodifiableMap(sizes);
        }
        int allowed = limits.replicas() == 0 ? 0 : limits.most();
        int change = allowed - Sizes.sum(active, Sizes::wanted);
        if (!limits.rolling() || (change > 0 && !lineage.settled())) {
            return Map.of();
        }
        Map<String, Integer> sizes = inProportion(limits, active, change, reported);
        if (change < 0) {
            spareAvailable(limits, active, sizes);
        }
        return Collections.unmodifiableMap(sizes);
    }

    /**
     * Distributes the change proportionally, largest ReplicaSet first. The largest also gets the rounding remainder.
     */
    private static Map<String, Integer> inProportion(Limits limits, List<ReplicaSet> active, int change,
            int reported) {
        List<ReplicaSet> sets = new ArrayList<>(active);
        // On a tie, the newer one grows first and the older one shrinks first.
        sets.sort(Comparator.comparingInt(Sizes::wanted).reversed()
                .thenComparing(change > 0 ? DeploymentReplicaSets.BY_AGE.reversed() : DeploymentReplicaSets.BY_AGE));
        Map<String, Integer> sizes = new LinkedHashMap<>();
        int left = change;
        for (ReplicaSet set : sets) {
            // Clamp, because a ReplicaSet that was scaled at another time may have a share of the opposite sign.
            int share = Math.clamp(share(limits, set, reported), Math.min(0, left), Math.max(0, left));
            sizes.put(set.getMetadata().getName(), Sizes.wanted(set) + share);
            left -= share;
        }
        int rest = left;
        sizes.computeIfPresent(sets.getFirst().getMetadata().getName(), (_, size) -> Math.max(0, size + rest));
        return sizes;
    }

    /** Returns the change that keeps a ReplicaSet's proportion. */
    private static int share(Limits limits, ReplicaSet set, int reported) {
        int size = Sizes.wanted(set);
        if (limits.replicas() == 0) {
            return -size;
        }
        int before = Revisions.size(set, Revisions.MOST, 0);
        before = before == 0 ? reported : before;
        return before == 0 ? 0 : (int) Math.round((double) size * limits.most() / before) - size;
    }

    /**
     * Shifts a scale-down from available to unavailable pods where needed. Kubernetes scales strictly in proportion,
     * which can violate maxUnavailable.
     */
    private static void spareAvailable(Limits limits, List<ReplicaSet> sets, Map<String, Integer> sizes) {
        int needed = Math.min(limits.leastAvailable(), Sizes.sum(sets, Sizes::available));
        int missing = needed
                - Sizes.sum(sets, set -> Math.min(size(sizes, set), Sizes.reportedAvailable(set)));
        for (ReplicaSet set : sets) {
            int back = Math.min(missing, Sizes.available(set) - size(sizes, set));
            for (ReplicaSet other : sets) {
                int idle = size(sizes, other) - Sizes.available(other);
                int moved = Math.min(back, idle);
                if (moved > 0) {
                    sizes.merge(other.getMetadata().getName(), -moved, Integer::sum);
                    sizes.merge(set.getMetadata().getName(), moved, Integer::sum);
                    back -= moved;
                    missing -= moved;
                }
            }
        }
    }

    private static int size(Map<String, Integer> sizes, ReplicaSet set) {
        return sizes.getOrDefault(set.getMetadata().getName(), Sizes.wanted(set));
    }
}

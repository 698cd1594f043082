package dev.highlander.controlplane.controllers.deployment;

import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/**
 * What becomes of a deployment's replica sets when it is given another size, and while it is paused.
 *
 * <p>In the middle of a roll-out all of them grow or shrink in proportion, so that the size decides nothing about how far the roll-out has
 * come: should the new template be a bad one, it gets no larger a share by being scaled.
 */
final class Scaling {
    private Scaling() {}

    /** Whether the deployment's size has changed since its replica sets were given theirs. */
    static boolean due(Limits limits, Lineage lineage) {
        // Where old and new pods must not run side by side there are no proportions to keep.
        return limits.rolling() && lineage.active().stream().anyMatch(
                set -> Revisions.size(set, Revisions.DESIRED, limits.replicas()) != limits.replicas());
    }

    /**
     * The sizes that replica sets get, by name; those that are left out stay as they are.
     *
     * @param reported how many pods the deployment's status tells of
     * @param occupied whether a replica set has pods that have not ended
     */
    static Map<String, Integer> sizes(Limits limits, Lineage lineage, int reported, Predicate<ReplicaSet> occupied) {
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
            // The roll-out is done but for replica sets that were adopted, or that somebody else has scaled.
            Map<String, Integer> sizes = new LinkedHashMap<>();
            active.stream().filter(set -> !set.equals(current))
                    .forEach(set -> sizes.put(set.getMetadata().getName(), 0));
            sizes.put(current.getMetadata().getName(), limits.replicas());
            return sizes;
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
        return sizes;
    }

    /** Gives each its share of the change, the largest first, which also gets what rounding leaves. */
    private static Map<String, Integer> inProportion(Limits limits, List<ReplicaSet> active, int change,
            int reported) {
        List<ReplicaSet> sets = new ArrayList<>(active);
        // Among equals the younger one grows first, and the elder one shrinks first.
        sets.sort(Comparator.comparingInt(Sizes::wanted).reversed()
                .thenComparing(change > 0 ? Lineage.BY_AGE.reversed() : Lineage.BY_AGE));
        Map<String, Integer> sizes = new LinkedHashMap<>();
        int left = change;
        for (ReplicaSet set : sets) {
            // Never against the change, as shares of sets that were sized at different times may be.
            int share = Math.clamp(share(limits, set, reported), Math.min(0, left), Math.max(0, left));
            sizes.put(set.getMetadata().getName(), Sizes.wanted(set) + share);
            left -= share;
        }
        int rest = left;
        sizes.computeIfPresent(sets.getFirst().getMetadata().getName(), (_, size) -> Math.max(0, size + rest));
        return sizes;
    }

    /** By how much a replica set changes if it keeps its part of the whole. */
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
     * Has pods that are not available go instead of available ones, as far as those are needed. Kubernetes takes strictly in proportion, and
     * may thereby take more than may be unavailable.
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

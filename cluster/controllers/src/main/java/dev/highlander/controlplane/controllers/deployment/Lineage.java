package dev.highlander.controlplane.controllers.deployment;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The replica sets of a deployment.
 *
 * @param current the one with the deployment's template (the eldest, should there be several); null while there is none
 * @param old all others, the eldest first
 */
record Lineage(@Nullable ReplicaSet current, List<ReplicaSet> old) {
    /** The eldest first. */
    static final Comparator<ReplicaSet> BY_AGE = Comparator
            .comparing((ReplicaSet set) -> set.getMetadata().getCreationTimestamp(),
                    Comparator.nullsLast(Comparator.naturalOrder()))
            .thenComparing(set -> set.getMetadata().getName());

    /** Keeps the list from changing. */
    Lineage {
        old = List.copyOf(old);
    }

    /** Tells which of a deployment's replica sets is the current one. */
    static Lineage of(Deployment deployment, Collection<ReplicaSet> sets) {
        List<ReplicaSet> old = new ArrayList<>(sets);
        old.sort(BY_AGE);
        ReplicaSet current = old.stream()
                .filter(set -> Templates.same(set.getSpec().getTemplate(), deployment.getSpec().getTemplate()))
                .findFirst().orElse(null);
        old.remove(current);
        return new Lineage(current, old);
    }

    /** All of them, the current one last. */
    List<ReplicaSet> all() {
        List<ReplicaSet> all = new ArrayList<>(old);
        if (current != null) {
            all.add(current);
        }
        return all;
    }

    /** Those that want pods. */
    List<ReplicaSet> active() {
        return all().stream().filter(set -> Sizes.wanted(set) > 0).toList();
    }

    /** The current one, or else the youngest of the old ones, if any. */
    @Nullable
    ReplicaSet newest() {
        return current != null || old.isEmpty() ? current : old.getLast();
    }

    /**
     * Whether all pods that had to go are gone, so that others may come. Unless everybody waits for that, there are too many pods for a
     * moment whenever replica sets are slower than deployments.
     */
    boolean settled() {
        return all().stream().allMatch(Sizes::settled);
    }
}

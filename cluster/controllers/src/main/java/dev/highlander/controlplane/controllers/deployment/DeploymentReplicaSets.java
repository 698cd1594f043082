package dev.highlander.controlplane.controllers.deployment;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A Deployment's new and old ReplicaSets.
 *
 * @param current the oldest one with the Deployment's template; null if there is none
 * @param old all others, oldest first
 */
record DeploymentReplicaSets(@Nullable ReplicaSet current, List<ReplicaSet> old) {
    /** Oldest first. */
    static final Comparator<ReplicaSet> BY_AGE = Comparator
            .comparing((ReplicaSet set) -> set.getMetadata().getCreationTimestamp(),
                    Comparator.nullsLast(Comparator.naturalOrder()))
            .thenComparing(set -> set.getMetadata().getName());

    DeploymentReplicaSets {
        old = List.copyOf(old);
    }

    /** Tells which of a deployment's replica sets is the current one. */
    static DeploymentReplicaSets of(Deployment deployment, Collection<ReplicaSet> sets) {
        List<ReplicaSet> old = new ArrayList<>(sets);
        old.sort(BY_AGE);
        ReplicaSet current = old.stream()
                .filter(set -> Templates.same(set.getSpec().getTemplate(), deployment.getSpec().getTemplate()))
                .findFirst().orElse(null);
        old.remove(current);
        return new DeploymentReplicaSets(current, old);
    }

    /** Returns all ReplicaSets, the current one last. */
    List<ReplicaSet> all() {
        List<ReplicaSet> all = new ArrayList<>(old);
        if (current != null) {
            all.add(current);
        }
        return all;
    }

    /** Returns the ReplicaSets with a positive replica count. */
    List<ReplicaSet> active() {
        return all().stream().filter(set -> Sizes.wanted(set) > 0).toList();
    }

    /** The current one, or else the youngest of the old ones, if any. */
    @Nullable
    ReplicaSet newest() {
        return current != null || old.isEmpty() ? current : old.getLast();
    }

    /**
     * Whether all scale-downs have completed. Scaling up earlier would briefly exceed maxSurge when the ReplicaSet
     * controller lags.
     */
    boolean settled() {
        return all().stream().allMatch(Sizes::settled);
    }
}

package dev.highlander.controlplane.controllers.deployment;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.Counts;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetStatus;
import java.util.Collection;
import java.util.function.ToIntFunction;

/** Null-safe access to a ReplicaSet's replica counts. A missing status field counts as zero. */
final class Sizes {
    private Sizes() {}

    /** Returns {@code spec.replicas}. */
    static int wanted(ReplicaSet set) {
        return requireNonNullElse(set.getSpec().getReplicas(), 1);
    }

    /** Returns {@code status.replicas}. */
    static int actual(ReplicaSet set) {
        return Counts.of(status(set).getReplicas());
    }

    /** Returns {@code status.readyReplicas}. */
    static int ready(ReplicaSet set) {
        return Counts.of(status(set).getReadyReplicas());
    }

    /** Returns {@code status.availableReplicas}. */
    static int reportedAvailable(ReplicaSet set) {
        return Counts.of(status(set).getAvailableReplicas());
    }

    /** Returns the available pods that will remain after any pending scale-down. */
    static int available(ReplicaSet set) {
        return Math.min(wanted(set), reportedAvailable(set));
    }

    /**
     * Whether the latest generation is observed and any scale-down has completed. A scale-up may still be in progress.
     */
    static boolean settled(ReplicaSet set) {
        long generation = requireNonNullElse(set.getMetadata().getGeneration(), 0L);
        return requireNonNullElse(status(set).getObservedGeneration(), 0L) >= generation
                && actual(set) <= wanted(set);
    }

    static int sum(Collection<ReplicaSet> sets, ToIntFunction<ReplicaSet> size) {
        return sets.stream().mapToInt(size).sum();
    }

    private static ReplicaSetStatus status(ReplicaSet set) {
        return requireNonNullElse(set.getStatus(), new ReplicaSetStatus());
    }
}

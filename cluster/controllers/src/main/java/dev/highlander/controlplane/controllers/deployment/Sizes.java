package dev.highlander.controlplane.controllers.deployment;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.Counts;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetStatus;
import java.util.Collection;
import java.util.function.ToIntFunction;

/** How many pods replica sets want, have, and have available. What a status leaves out is none. */
final class Sizes {
    private Sizes() {}

    /** How many pods it wants. */
    static int wanted(ReplicaSet set) {
        return requireNonNullElse(set.getSpec().getReplicas(), 1);
    }

    /** How many pods it had when it last reported. */
    static int actual(ReplicaSet set) {
        return Counts.of(status(set).getReplicas());
    }

    /** How many of its pods were ready. */
    static int ready(ReplicaSet set) {
        return Counts.of(status(set).getReadyReplicas());
    }

    /** How many of its pods were available. */
    static int reportedAvailable(ReplicaSet set) {
        return Counts.of(status(set).getAvailableReplicas());
    }

    /** How many available pods can be counted on: of those reported, some go when it has been asked for fewer since. */
    static int available(ReplicaSet set) {
        return Math.min(wanted(set), reportedAvailable(set));
    }

    /** Whether it has done what it was last asked for, as far as pods had to go; those that have to come may take their time. */
    static boolean settled(ReplicaSet set) {
        long generation = requireNonNullElse(set.getMetadata().getGeneration(), 0L);
        return requireNonNullElse(status(set).getObservedGeneration(), 0L) >= generation
                && actual(set) <= wanted(set);
    }

    /** The sum over all. */
    static int sum(Collection<ReplicaSet> sets, ToIntFunction<ReplicaSet> size) {
        return sets.stream().mapToInt(size).sum();
    }

    private static ReplicaSetStatus status(ReplicaSet set) {
        return requireNonNullElse(set.getStatus(), new ReplicaSetStatus());
    }
}

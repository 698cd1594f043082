package dev.highlander.controlplane.controllers.stateful;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.Counts;
import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.RollingUpdateStatefulSetStrategy;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import java.time.Duration;
import java.time.Instant;
import java.util.SortedMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a StatefulSet, its pods and claims for one reconciliation.
 *
 * @param pods its pods by ordinal
 * @param claims looks up a claim in its namespace by name
 * @param current the name of the current revision
 * @param update the name of the update revision; equal to {@code current} outside a rollout
 * @param now the wall clock time
 */
record SetView(StatefulSet set, SortedMap<Integer, Pod> pods, Function<String, @Nullable PersistentVolumeClaim> claims,
        String current, String update, Instant now) {

    /** The start ordinal. */
    int start() {
        var ordinals = set.getSpec().getOrdinals();
        return ordinals == null ? 0 : Counts.of(ordinals.getStart());
    }

    int replicas() {
        return requireNonNullElse(set.getSpec().getReplicas(), 1);
    }

    /** Whether the ordinal is within the replica range. */
    boolean wants(int ordinal) {
        return ordinal >= start() && ordinal - start() < replicas();
    }

    /** Whether the pod management policy is OrderedReady. */
    boolean ordered() {
        return !"Parallel".equals(set.getSpec().getPodManagementPolicy());
    }

    /** Whether the update strategy is RollingUpdate. */
    boolean rolling() {
        var strategy = set.getSpec().getUpdateStrategy();
        return strategy == null || !"OnDelete".equals(strategy.getType());
    }

    /** The lowest ordinal that a rolling update replaces. */
    int partition() {
        RollingUpdateStatefulSetStrategy rules = rules();
        return start() + (rules == null ? 0 : Counts.of(rules.getPartition()));
    }

    /** Resolves maxUnavailable. A percentage rounds down, and the minimum is 1. */
    int maxUnavailable() {
        RollingUpdateStatefulSetStrategy rules = rules();
        IntOrString given = rules == null ? null : rules.getMaxUnavailable();
        Object value = given == null ? Integer.valueOf(1) : given.getValue();
        if (value instanceof Integer number) {
            return Math.max(1, number);
        }
        String percent = String.valueOf(value);
        return (int) Math.max(1, Long.parseLong(percent.substring(0, percent.length() - 1)) * replicas() / 100);
    }

    /** How long a pod has to be ready to count as available. */
    Duration minReady() {
        return Duration.ofSeconds(Counts.of(set.getSpec().getMinReadySeconds()));
    }

    /** Returns the revision for a new pod with this ordinal. */
    String revisionFor(int ordinal) {
        return rolling() && ordinal < partition() ? current : update;
    }

    /** Whether the pod exists, is available and is not terminating. */
    boolean isUp(@Nullable Pod pod) {
        return pod != null && pod.getMetadata().getDeletionTimestamp() == null && isAvailable(pod);
    }

    /** Whether the pod has been ready for minReadySeconds, even if it is terminating. */
    boolean isAvailable(Pod pod) {
        return PodStates.isIn(pod, "Running") && PodStates.available(pod, minReady(), now);
    }

    private @Nullable RollingUpdateStatefulSetStrategy rules() {
        var strategy = set.getSpec().getUpdateStrategy();
        return strategy == null ? null : strategy.getRollingUpdate();
    }
}

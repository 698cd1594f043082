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
 * A stateful set and all that belongs to it, as one turn sees them.
 *
 * @param set the set
 * @param pods its pods by their number
 * @param claims finds a claim of its namespace by name
 * @param current the name of the revision that the set comes from
 * @param update the name of the revision that it goes to; the same when no update is under way
 * @param now the time of day
 */
record SetView(StatefulSet set, SortedMap<Integer, Pod> pods, Function<String, @Nullable PersistentVolumeClaim> claims,
        String current, String update, Instant now) {

    /** The lowest number. */
    int start() {
        var ordinals = set.getSpec().getOrdinals();
        return ordinals == null ? 0 : Counts.of(ordinals.getStart());
    }

    /** How many pods there shall be. */
    int replicas() {
        return requireNonNullElse(set.getSpec().getReplicas(), 1);
    }

    /** Whether there shall be a pod of that number. */
    boolean wants(int ordinal) {
        return ordinal >= start() && ordinal - start() < replicas();
    }

    /** Whether each pod waits for the one before it. */
    boolean ordered() {
        return !"Parallel".equals(set.getSpec().getPodManagementPolicy());
    }

    /** Whether pods of an old revision are replaced without being asked. */
    boolean rolling() {
        var strategy = set.getSpec().getUpdateStrategy();
        return strategy == null || !"OnDelete".equals(strategy.getType());
    }

    /** The lowest number that an update reaches. */
    int partition() {
        RollingUpdateStatefulSetStrategy rules = rules();
        return start() + (rules == null ? 0 : Counts.of(rules.getPartition()));
    }

    /** How many pods an update may take away at once: a number, or a percentage rounded down; at least one. */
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

    /** The revision that a new pod of that number is made of. */
    String revisionFor(int ordinal) {
        return rolling() && ordinal < partition() ? current : update;
    }

    /** Whether the pod is there, stays, and has been ready for long enough. */
    boolean isUp(@Nullable Pod pod) {
        return pod != null && pod.getMetadata().getDeletionTimestamp() == null && isAvailable(pod);
    }

    /** Whether the pod has been ready for long enough, though it may have been told to go. */
    boolean isAvailable(Pod pod) {
        return PodStates.isIn(pod, "Running") && PodStates.available(pod, minReady(), now);
    }

    private @Nullable RollingUpdateStatefulSetStrategy rules() {
        var strategy = set.getSpec().getUpdateStrategy();
        return strategy == null ? null : strategy.getRollingUpdate();
    }
}

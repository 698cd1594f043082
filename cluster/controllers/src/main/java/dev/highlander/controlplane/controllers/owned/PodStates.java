package dev.highlander.controlplane.controllers.owned;

import static java.util.Objects.requireNonNullElse;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Predicates on a pod's phase, readiness and availability. */
public final class PodStates {
    private PodStates() {}

    /** Whether the pod has succeeded or failed. */
    public static boolean ended(Pod pod) {
        return isIn(pod, "Succeeded") || isIn(pod, "Failed");
    }

    /** Whether the pod is neither finished nor terminating. */
    public static boolean active(Pod pod) {
        return !ended(pod) && pod.getMetadata().getDeletionTimestamp() == null;
    }

    /** Whether it is in that phase, for example {@code Running}; a pod without a status is {@code Pending}. */
    public static boolean isIn(Pod pod, String phase) {
        String found = pod.getStatus() == null ? null : pod.getStatus().getPhase();
        return phase.equals(requireNonNullElse(found, "Pending"));
    }

    /** Whether the Ready condition is true. */
    public static boolean ready(Pod pod) {
        PodCondition condition = condition(pod, "Ready");
        return condition != null && "True".equals(condition.getStatus());
    }

    /**
     * Returns how much longer a pod must stay ready to become available.
     *
     * @param minReady the owner's minReadySeconds
     * @return zero if it is available; null if it is not ready
     */
    public static @Nullable Duration untilAvailable(Pod pod, Duration minReady, Instant now) {
        PodCondition condition = condition(pod, "Ready");
        if (condition == null || !"True".equals(condition.getStatus())) {
            return null;
        }
        if (minReady.isZero()) {
            return Duration.ZERO;
        }
        if (condition.getLastTransitionTime() == null) {
            return null;
        }
        Duration left = Duration.between(now, Instant.parse(condition.getLastTransitionTime()).plus(minReady));
        return left.isNegative() ? Duration.ZERO : left;
    }

    /** Whether it has been ready for at least {@code minReady}. */
    public static boolean available(Pod pod, Duration minReady, Instant now) {
        return Duration.ZERO.equals(untilAvailable(pod, minReady, now));
    }

    /** The condition of that type, or null. */
    public static @Nullable PodCondition condition(Pod pod, String type) {
        List<PodCondition> all = pod.getStatus() == null || pod.getStatus().getConditions() == null
                ? List.of()
                : pod.getStatus().getConditions();
        for (PodCondition condition : all) {
            if (type.equals(condition.getType())) {
                return condition;
            }
        }
        return null;
    }
}

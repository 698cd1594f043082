package dev.highlander.controlplane.controllers.replica;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetCondition;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetConditionBuilder;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Computes the pod changes and the status of a ReplicaSet or ReplicationController. */
final class ReplicaDecisions {
    /**
     * The limit on creations or deletions per reconciliation: about a second's work, so that spec changes are noticed
     * promptly.
     */
    static final int AT_ONCE = 2000;

    private static final String FAILURE = "ReplicaFailure";

    private ReplicaDecisions() {}

    /** The next change to the pods. */
    sealed interface Step {
        record Keep() implements Step {}

        record Create(int count) implements Step {}

        record Delete(List<Pod> pods) implements Step {}
    }

    /**
     * Decides the next step.
     *
     * @param pods the owner's active pods
     * @param related see {@link DeletionOrder#first}
     */
    static Step step(DesiredReplicas wanted, List<Pod> pods, Supplier<? extends Collection<Pod>> related, Instant now) {
        int missing = wanted.replicas() - pods.size();
        if (missing == 0 || wanted.leaving()) {
            return new Step.Keep();
        }
        if (missing > 0) {
            return new Step.Create(Math.min(missing, AT_ONCE));
        }
        int surplus = Math.min(-missing, AT_ONCE);
        return new Step.Delete(DeletionOrder.first(pods, surplus < pods.size() ? related.get() : pods, surplus, now));
    }

    /**
     * Computes the status.
     *
     * @param refusal the API server's message if the step failed; otherwise null
     */
    static ReplicaStatus status(DesiredReplicas wanted, List<Pod> pods, @Nullable String refusal, Instant now) {
        Map<String, String> labels = wanted.template().getMetadata() == null
                ? Map.of()
                : requireNonNullElse(wanted.template().getMetadata().getLabels(), Map.of());
        int fullyLabeled = 0;
        int ready = 0;
        int available = 0;
        for (Pod pod : pods) {
            if (requireNonNullElse(pod.getMetadata().getLabels(), Map.<String, String>of()).entrySet()
                    .containsAll(labels.entrySet())) {
                fullyLabeled++;
            }
            Duration left = PodStates.untilAvailable(pod, wanted.minReady(), now);
            if (PodStates.ready(pod)) {
                ready++;
            }
            if (Duration.ZERO.equals(left)) {
                available++;
            }
        }
        return new ReplicaStatus(pods.size(), fullyLabeled, ready, available, wanted.generation(),
                conditions(wanted, pods.size(), refusal, now));
    }

    /** Returns the time until the next pod reaches minReadySeconds, if any. */
    static Optional<Duration> nextAvailable(DesiredReplicas wanted, List<Pod> pods, Instant now) {
        if (wanted.minReady().isZero()) {
            return Optional.empty();
        }
        Duration soonest = null;
        for (Pod pod : pods) {
            Duration left = PodStates.untilAvailable(pod, wanted.minReady(), now);
            if (left != null && left.isPositive() && (soonest == null || left.compareTo(soonest) < 0)) {
                soonest = left;
            }
        }
        return Optional.ofNullable(soonest);
    }

    /** Adds or removes the ReplicaFailure condition, and keeps all others. */
    private static List<ReplicaSetCondition> conditions(DesiredReplicas wanted, int pods, @Nullable String refusal,
            Instant now) {
        List<ReplicaSetCondition> before = wanted.status().conditions();
        boolean known = before.stream().anyMatch(one -> FAILURE.equals(one.getType()));
        if (known == (refusal != null)) {
            return before;
        }
        List<ReplicaSetCondition> after = new ArrayList<>(before);
        after.removeIf(one -> FAILURE.equals(one.getType()));
        if (refusal != null) {
            after.add(new ReplicaSetConditionBuilder().withType(FAILURE).withStatus("True")
                    .withReason(pods < wanted.replicas() ? "FailedCreate" : "FailedDelete").withMessage(refusal)
                    .withLastTransitionTime(now.truncatedTo(ChronoUnit.SECONDS).toString()).build());
        }
        return after;
    }
}

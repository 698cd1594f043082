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

/** What is to be done about the pods of a replica set or a replication controller, and what its status says. */
final class ReplicaDecisions {
    /** How many pods one turn creates or deletes: about a second's work, so that what is asked for meanwhile is heard. */
    static final int AT_ONCE = 2000;

    private static final String FAILURE = "ReplicaFailure";

    private ReplicaDecisions() {}

    /** What is to be done about the pods. */
    sealed interface Step {
        /** Nothing: there are as many as there shall be. */
        record Keep() implements Step {}

        /** So many have to come. */
        record Create(int count) implements Step {}

        /** These have to go. */
        record Delete(List<Pod> pods) implements Step {}
    }

    /**
     * What is to be done.
     *
     * @param pods the active pods that belong to the owner
     * @param related active pods that do the same work, see {@link DeletionOrder#first}
     */
    static Step step(WantedReplicas wanted, List<Pod> pods, Supplier<? extends Collection<Pod>> related, Instant now) {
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
     * What the status says.
     *
     * @param refusal why a step did not succeed, in the API server's words; null if all went well
     */
    static ReplicaStatus status(WantedReplicas wanted, List<Pod> pods, @Nullable String refusal, Instant now) {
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

    /** After how long the next pod becomes available by mere waiting; empty if none will. */
    static Optional<Duration> nextAvailable(WantedReplicas wanted, List<Pod> pods, Instant now) {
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

    /** A failure is noted when it begins and taken away when it ends; others' conditions stay. */
    private static List<ReplicaSetCondition> conditions(WantedReplicas wanted, int pods, @Nullable String refusal,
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

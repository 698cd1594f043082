package dev.highlander.controlplane.controllers.job;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.Counts;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.SuccessPolicy;
import io.fabric8.kubernetes.api.model.batch.v1.SuccessPolicyRule;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A Job's outcome.
 *
 * <p>It is reported in two steps. The interim condition {@code SuccessCriteriaMet} or {@code FailureTarget} makes it
 * final, and the remaining pods are deleted. {@code Complete} or {@code Failed} follows once all pods have terminated
 * and been counted.
 */
record JobOutcome(boolean success, String reason, String message) {
    static final JobOutcome COMPLETIONS_REACHED = new JobOutcome(true, "CompletionsReached",
            "Reached expected number of succeeded pods");

    /** Returns the type of the interim condition. */
    String interimCondition() {
        return success ? "SuccessCriteriaMet" : "FailureTarget";
    }

    /** Returns the type of the terminal condition. */
    String conclusion() {
        return success ? "Complete" : "Failed";
    }

    /** Returns the outcome recorded in an interim condition, or null. */
    static @Nullable JobOutcome announced(List<JobCondition> conditions) {
        for (boolean success : new boolean[]{true, false}) {
            JobCondition found = JobConditions.find(conditions, success ? "SuccessCriteriaMet" : "FailureTarget");
            if (found != null && "True".equals(found.getStatus())) {
                return new JobOutcome(success, requireNonNullElse(found.getReason(), ""),
                        requireNonNullElse(found.getMessage(), ""));
            }
        }
        return null;
    }

    /**
     * Decides whether the Job must end. Reaching its completions is handled elsewhere, because that also depends on the
     * active pods.
     *
     * <p>The checks are in Kubernetes' order: pod failure policy, backoff limit, active deadline, failed indexes,
     * success policy.
     */
    static @Nullable JobOutcome decide(JobSnapshot snapshot) {
        JobSettings settings = snapshot.settings();
        for (JobPod pod : snapshot.pods()) {
            if (pod.failed() && pod.policyMatch().action() == FailurePolicyMatch.Action.FAIL_JOB) {
                return failure("PodFailurePolicy", pod.policyMatch().why());
            }
        }
        if (snapshot.failed() > settings.backoffLimit() || restartsExceed(snapshot)) {
            return failure("BackoffLimitExceeded", "Job has reached the specified backoff limit");
        }
        Duration left = timeLeft(snapshot);
        if (left != null && !left.isPositive()) {
            return failure("DeadlineExceeded", "Job was active longer than specified deadline");
        }
        if (!settings.indexed()) {
            return null;
        }
        int failed = snapshot.failedIndexes().size();
        if (settings.maxFailedIndexes() != null && failed > settings.maxFailedIndexes()) {
            return failure("MaxFailedIndexesExceeded",
                    "Job has exceeded the specified maximal number of failed indexes");
        }
        if (failed > 0 && failed + snapshot.succeeded() >= settings.indexes()) {
            return failure("FailedIndexes", "Job has failed indexes");
        }
        return byPolicy(snapshot.job().getSpec().getSuccessPolicy(), snapshot.succeededIndexes(), settings.indexes());
    }

    /**
     * Returns the time until activeDeadlineSeconds expires; null without a deadline or while suspended. Resuming
     * restarts the timer.
     */
    static @Nullable Duration timeLeft(JobSnapshot snapshot) {
        Long seconds = snapshot.job().getSpec().getActiveDeadlineSeconds();
        if (seconds == null || snapshot.settings().suspended()) {
            return null;
        }
        String started = JobConditions.suspended(snapshot.status().getConditions())
                ? null
                : snapshot.status().getStartTime();
        Instant from = started == null ? snapshot.now() : Instant.parse(started);
        return snapshot.left(from, Duration.ofSeconds(seconds));
    }

    private static JobOutcome failure(String reason, String message) {
        return new JobOutcome(false, reason, message);
    }

    /** With restartPolicy OnFailure, container restarts count against the backoff limit. */
    private static boolean restartsExceed(JobSnapshot snapshot) {
        if (!snapshot.settings().restartsInPlace()) {
            return false;
        }
        int restarts = 0;
        for (JobPod pod : snapshot.pods()) {
            restarts += pod.stage() == JobPod.Stage.ENDED ? 0 : restarts(pod.pod());
        }
        return restarts > 0 && restarts >= snapshot.settings().backoffLimit();
    }

    private static int restarts(Pod pod) {
        PodStatus status = requireNonNullElse(pod.getStatus(), new PodStatus());
        int restarts = 0;
        for (List<ContainerStatus> containers : List.of(
                requireNonNullElse(status.getInitContainerStatuses(), List.<ContainerStatus>of()),
                requireNonNullElse(status.getContainerStatuses(), List.<ContainerStatus>of()))) {
            for (ContainerStatus container : containers) {
                restarts += Counts.of(container.getRestartCount());
            }
        }
        return restarts;
    }

    private static @Nullable JobOutcome byPolicy(@Nullable SuccessPolicy policy, IndexSet succeeded, int indexes) {
        List<SuccessPolicyRule> rules = policy == null || succeeded.size() == 0
                ? List.of()
                : requireNonNullElse(policy.getRules(), List.<SuccessPolicyRule>of());
        for (int i = 0; i < rules.size(); i++) {
            if (met(rules.get(i), succeeded, indexes)) {
                return new JobOutcome(true, "SuccessPolicy", "Matched rules at index " + i);
            }
        }
        return null;
    }

    private static boolean met(SuccessPolicyRule rule, IndexSet succeeded, int indexes) {
        Integer count = rule.getSucceededCount();
        if (rule.getSucceededIndexes() == null) {
            return count != null && succeeded.size() >= count;
        }
        IndexSet wanted = IndexSet.parse(rule.getSucceededIndexes(), indexes);
        int there = wanted.common(succeeded);
        return wanted.size() > 0 && (there == wanted.size() || (count != null && there >= count));
    }
}

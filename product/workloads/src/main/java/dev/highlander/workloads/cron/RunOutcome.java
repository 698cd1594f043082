package dev.highlander.workloads.cron;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.internal.pipeline.attempt.Interruptions;
import dev.highlander.workloads.internal.pipeline.attempt.JobAttempts;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** The outcome of a Job by its attempts. Kubernetes' own verdict counts only where they are unknown, because it looks at exit codes and at its own clock. */
record RunOutcome(Run run, List<Attempt> attempts) {
    RunOutcome(Run run) {
        this(run, JobAttempts.of(run.job()));
    }

    RunResult result() {
        boolean stopped = run.isStopRequested()
                && (run.held() || (run.isSuspended() && run.condition("Suspended").isPresent()));
        if (!(stopped || isComplete() || run.condition("Failed").isPresent()) || has(RunResult.Running)) {
            return run.held() && !run.isRetry() ? RunResult.Waiting : RunResult.Running;
        }
        if (has(RunResult.Succeeded) || (isComplete() && !isWronglyComplete())) {
            return RunResult.Succeeded;
        }
        if (run.isStopRequested()) {
            return RunResult.Stopped;
        }
        return jobReason().equals("DeadlineExceeded")
                ? RunResult.TimedOut
                : deciding().map(Attempt::result).orElse(RunResult.Failed);
    }

    /** Why it has not succeeded; empty if it has, or has not ended. */
    String message() {
        String cause = deciding().map(Attempt::message).orElse("its pod was gone before a controller saw why");
        return switch (result()) {
            case Waiting, Running, Succeeded -> "";
            case Stopped -> "it was stopped on request";
            case TimedOut -> deciding().filter(attempt -> attempt.result() == RunResult.TimedOut).isPresent()
                    ? cause
                    : Interruptions.deadlineMessage(run.job())
                            + deciding().map(attempt -> "; " + attempt.message()).orElse("");
            case Interrupted -> "it was interrupted, and backoffLimit allows no further try: " + cause;
            case Failed -> cause;
        };
    }

    /** Names the background processes that a host program's active attempt waits for; otherwise empty. */
    String waitsFor() {
        return attempts.isEmpty() || attempts.getLast().result().hasEnded() ? "" : attempts.getLast().message();
    }

    /** Whether Kubernetes has completed the Job because a program exited with 0 when it was told to stop. */
    boolean isWronglyComplete() {
        List<Attempt> own = ownAttempts();
        return isComplete() && !has(RunResult.Succeeded) && !own.isEmpty() && own.getLast().exitCode() == 0
                && (own.size() > failedPods() || attempts.size() >= JobAttempts.MAX_ATTEMPTS);
    }

    /** Whether the main container has succeeded in a pod that Kubernetes may count as failed, and would then replace. */
    boolean hasUncountedSuccess(List<PodFacts> pods) {
        return has(RunResult.Succeeded) && !run.hasSucceededPod() && pods.stream().noneMatch(
                pod -> pod.completed() && !pod.ending() && !pod.phase().equals("Failed") && !pod.keptAliveBySidecar());
    }

    /** The attempts of this Job and of those that it repeats, including any that no controller has seen. */
    int attemptCount() {
        return run.earlierAttempts() + Math.max(ownAttempts().size(), failedPods() + (run.hasSucceededPod() ? 1 : 0));
    }

    /** When the last attempt ended, if the run ended with it. */
    Optional<Instant> end() {
        return attempts.reversed().stream().findFirst().filter(last -> last.result() == result())
                .flatMap(last -> Timestamps.parse(last.finishedAt()));
    }

    /** With restarts in place, Kubernetes deletes the pod when the last retry starts. The failure before that is the cause. */
    private Optional<Attempt> deciding() {
        boolean inPlace = "OnFailure".equals(run.job().getSpec().getTemplate().getSpec().getRestartPolicy())
                && jobReason().equals("BackoffLimitExceeded");
        return attempts.reversed().stream()
                .min(Comparator.comparing(attempt -> inPlace && attempt.result() != RunResult.Failed));
    }

    private List<Attempt> ownAttempts() {
        return attempts.stream().filter(attempt -> !run.inherits(attempt)).toList();
    }

    private boolean isComplete() {
        return !run.annotation(Run.COMPLETED).isEmpty() || run.condition("Complete").isPresent();
    }

    private boolean has(RunResult result) {
        return attempts.stream().anyMatch(attempt -> attempt.result() == result);
    }

    private int failedPods() {
        return Optional.ofNullable(run.job().getStatus()).map(JobStatus::getFailed).orElse(0);
    }

    private String jobReason() {
        return run.condition("Failed").map(JobCondition::getReason).orElse("");
    }
}

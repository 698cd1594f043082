package dev.highlander.workloads.cron.rules;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.Interruptions;
import dev.highlander.workloads.base.runs.JobAttempts;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.base.runs.UnstartedPods;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.UncountedTerminatedPods;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The outcome of a Job by its attempts. Kubernetes' own verdict counts only where they are unknown, because it looks at exit codes and at its own clock. */
record RunOutcome(Run run, List<Attempt> attempts) {
    RunOutcome(Run run) {
        this(run, JobAttempts.of(run.job()));
    }

    RunResult result() {
        // The leader may see the Job's confirmation before it sees the pod, or its deletion.
        boolean hasNoPod = run.hasCondition("Suspended") && requireNonNullElse(run.status().getTerminating(), 0) == 0;
        boolean stopped = run.isStopRequested() && (run.held() || (run.isSuspended() && hasNoPod));
        // A withdrawn Job whose pod has succeeded after all is about to be complete.
        boolean jobHasEnded = stopped || isComplete() || run.hasCondition("Failed")
                || (run.isWithdrawn() && !run.hasSucceededPod());
        if (!jobHasEnded || has(RunResult.Running) || awaitsReplacement()) {
            return run.held() && !run.isRetry() ? RunResult.Waiting : RunResult.Running;
        }
        if (has(RunResult.Succeeded) || (isComplete() && !isWronglyComplete())) {
            return RunResult.Succeeded;
        }
        if (run.isStopRequested()) {
            return RunResult.Stopped;
        }
        if (exceededDeadline()) {
            return RunResult.TimedOut;
        }
        Attempt deciding = deciding();
        return deciding == null ? RunResult.Failed : deciding.result();
    }

    /** Why it has not succeeded; empty if it has, or has not ended. */
    String message() {
        Attempt deciding = deciding();
        String cause = deciding == null ? "it ended before a controller saw why" : deciding.message();
        return switch (result()) {
            case Waiting, Running, Succeeded -> "";
            case Stopped -> "it was stopped on request";
            case TimedOut -> deciding != null && deciding.result() == RunResult.TimedOut
                    ? cause
                    : Interruptions.deadlineMessage(run.job()) + (deciding == null ? "" : "; " + cause);
            case Interrupted -> "it was interrupted, and backoffLimit allows no further try: " + cause;
            case Failed -> cause;
        };
    }

    /**
     * Whether the Job starts no further pod only because of its withdrawal, so that its run goes on in another Job. A run
     * that a leader has reported as failed stays so, even if proof arrives that it never started.
     */
    boolean awaitsReplacement() {
        boolean endedByWithdrawal = run.isWithdrawn()
                || (jobReason().equals("BackoffLimitExceeded") && !UnstartedPods.of(run.job()).isEmpty());
        return endedByWithdrawal && !isComplete() && !run.hasSucceededPod() && !has(RunResult.Succeeded)
                && !has(RunResult.Running) && !exceededDeadline() && run.mayRetry()
                && !run.isRecordedAs(RunResult::isFailure);
    }

    boolean exceededDeadline() {
        return jobReason().equals("DeadlineExceeded");
    }

    /** What an active run waits for: its next attempt, or a host program's background processes. Otherwise empty. */
    String waitsFor() {
        if (run.isBetweenAttempts()) {
            return RetryDelayRules.describePause(run);
        }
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
        return run.earlierAttempts() + ownAttemptCount();
    }

    int ownAttemptCount() {
        // The Job counts an unstarted pod only after a while. Until then, the count from before its deletion holds.
        String before = run.annotation(Run.ATTEMPTS_BEFORE_WITHDRAWAL);
        int counted = failedPods() + (run.hasSucceededPod() ? 1 : 0);
        return Math.max(Math.max(ownAttempts().size(), counted), RunState.parseCount(before));
    }

    /** When the last attempt ended, if the run ended with it; otherwise when the Job did. */
    Instant end() {
        if (attempts.isEmpty() || attempts.getLast().result() != result()) {
            return run.finishedAt();
        }
        return Timestamps.parse(attempts.getLast().finishedAt()).orElseGet(run::finishedAt);
    }

    /** With restarts in place, Kubernetes deletes the pod when the last retry starts. The failure before that is the cause. */
    private @Nullable Attempt deciding() {
        boolean inPlace = "OnFailure".equals(run.job().getSpec().getTemplate().getSpec().getRestartPolicy())
                && jobReason().equals("BackoffLimitExceeded");
        if (inPlace) {
            for (Attempt attempt : attempts.reversed()) {
                if (attempt.result() == RunResult.Failed) {
                    return attempt;
                }
            }
        }
        return attempts.isEmpty() ? null : attempts.getLast();
    }

    private List<Attempt> ownAttempts() {
        return attempts.stream().filter(attempt -> !run.inherits(attempt)).toList();
    }

    private boolean isComplete() {
        return !run.annotation(Run.COMPLETED).isEmpty() || run.hasCondition("Complete");
    }

    private boolean has(RunResult result) {
        return attempts.stream().anyMatch(attempt -> attempt.result() == result);
    }

    /** The pods that the Job has counted as failed, or is about to, apart from those that never started. */
    private int failedPods() {
        UncountedTerminatedPods uncounted = run.status().getUncountedTerminatedPods();
        int failed = requireNonNullElse(run.status().getFailed(), 0)
                + (uncounted == null ? 0 : uncounted.getFailed().size());
        return Math.max(0, failed - UnstartedPods.of(run.job()).size());
    }

    private String jobReason() {
        JobCondition failed = run.condition("Failed");
        return failed == null ? "" : requireNonNullElse(failed.getReason(), "");
    }
}

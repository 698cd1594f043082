package dev.highlander.workloads.cron.rules;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.runs.DelayedRetries;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rules of {@code retryDelay}. When an attempt's Job fails, {@link RepairStep} creates the next one at once, and
 * {@link AdmitStep} holds it until the pause is over. The run thus always has a Job, which keeps other runs out.
 */
final class RetryDelayRules {
    private RetryDelayRules() {}

    /** Whether a Job's single attempt has failed before the run's deadline. */
    static boolean hasFailedAttempt(Run run) {
        if (run.annotation(DelayedRetries.ANNOTATION).isEmpty()) {
            return false;
        }
        // A leader of version 0.6.0 ends the run here. It must not come back to life, perhaps days later.
        return !run.isRecordedAs(RunResult::isFailure) && run.outcome().result().isFailure()
                && !run.outcome().exceededDeadline();
    }

    /** When the Job that follows {@code old} may start; null if it need not wait. */
    static @Nullable Instant endOfPause(Run old, Instant now) {
        DelayedRetries retries = DelayedRetries.of(old.job());
        if (retries == null || old.outcome().attemptCount() == old.earlierAttempts()) {
            return old.state().notBefore();
        }
        // Kubernetes rounds the end down to a second.
        Instant ended = old.finished() ? Collections.min(List.of(old.finishedAt().plusSeconds(1), now)) : now;
        return ended.plusSeconds(retries.delaySeconds());
    }

    /** When a held retry is admitted: after its pause, or at the run's deadline if that is earlier. */
    static Instant admissionTime(Run run) {
        Instant notBefore = requireNonNullElse(run.state().notBefore(), Instant.EPOCH);
        Instant deadline = deadline(run);
        return deadline != null && deadline.isBefore(notBefore) ? deadline : notBefore;
    }

    /** The same if the clock may have been set back. */
    static Instant admissionTime(CronState state, Run run) {
        DelayedRetries retries = DelayedRetries.of(run.job());
        Instant notBefore = run.state().notBefore();
        Instant deadline = deadline(state, run);
        if (retries == null || notBefore == null) {
            return admissionTime(run);
        }
        Instant end = state.deadline(notBefore, Duration.ofSeconds(retries.delaySeconds()));
        return deadline != null && deadline.isBefore(end) ? deadline : end;
    }

    /** The Job to admit, with the time that its run has left. With none left it gets no pod, and times out. */
    static Job withRemainingTime(CronState state, Run run) {
        Instant deadline = deadline(state, run);
        if (deadline == null) {
            return run.job();
        }
        long seconds = Math.ceilDiv(Duration.between(state.now(), deadline).toMillis(), 1000);
        return new JobBuilder(run.job()).editSpec().withActiveDeadlineSeconds(Math.max(1, seconds))
                .withParallelism(seconds > 0 ? 1 : 0).endSpec().build();
    }

    /** What a held retry waits for, for the status and the list of runs. */
    static String describePause(Run run) {
        List<Attempt> attempts = run.outcome().attempts();
        Instant time = admissionTime(run);
        return "attempt " + run.earlierAttempts() + " did not succeed"
                + (attempts.isEmpty() ? "" : ": " + attempts.getLast().message())
                + (time.equals(deadline(run)) ? "; the run times out at " : "; the next starts at ")
                + time.truncatedTo(ChronoUnit.SECONDS);
    }

    /** The countdown already runs during the first Job, because the clock may be set back then. */
    private static @Nullable Instant deadline(CronState state, Run run) {
        DelayedRetries retries = DelayedRetries.of(run.job());
        if (retries == null || retries.deadlineSeconds() == 0) {
            return null;
        }
        Duration length = Duration.ofSeconds(retries.deadlineSeconds());
        Instant end = state.deadline(run.runStartedAt().plus(length), length);
        return run.isRetry() ? end : null;
    }

    /** Null for a run's first Job, which has the whole deadline in its spec. */
    private static @Nullable Instant deadline(Run run) {
        DelayedRetries retries = DelayedRetries.of(run.job());
        if (retries == null || retries.deadlineSeconds() == 0 || !run.isRetry()) {
            return null;
        }
        return run.runStartedAt().plusSeconds(retries.deadlineSeconds());
    }
}

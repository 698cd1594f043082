package dev.highlander.workloads.cron.rules;

import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import dev.highlander.host.StartClaim;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.resources.internal.Retries;
import dev.highlander.workloads.base.objects.Authors;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.DelayedRetries;
import dev.highlander.workloads.base.runs.RunParameters;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A Job of a cron job. */
public record Run(Job job) {
    /** Annotation: the uid of the Job that this one repeats. */
    public static final String RETRY_OF = RunState.PREVIOUS_JOB;
    /** Annotation: when the main container had completed and the Job was suspended to stop its sidecars. */
    public static final String COMPLETED = "highlander.plexobject.io/completed";
    /** Annotation: when the Job was suspended, because it could not start and its spec had changed. */
    public static final String WITHDRAWN = "highlander.plexobject.io/withdrawn";
    /** Annotation: how many attempts the Job had made by then. */
    public static final String ATTEMPTS_BEFORE_WITHDRAWAL = "highlander.plexobject.io/attempts-before-withdrawal";
    /** Annotation that begins with the result that the history has for the Job's run. */
    public static final String RECORDED = "highlander.plexobject.io/recorded";
    static final String BACKFILL = "highlander.plexobject.io/backfill";
    /** Annotation of the Jobs for a time of the backlog: the name of the first of them, by which the record knows them. */
    static final String FIRST_JOB = "highlander.plexobject.io/first-job";
    static final String SCHEDULED = "batch.kubernetes.io/cronjob-scheduled-timestamp";
    /** Annotation: the template's limits when the Job was created. A webhook may change those in its spec. */
    static final String LIMITS = "highlander.plexobject.io/limits";

    /** The Job of {@code highlander run}; the API server names it. */
    public static Job manual(CronJob cron) {
        return RunJobs.manual(cron);
    }

    /** A Job that makes up for a past time; {@code attempt}, from 0 to 35, tells several for one time apart. */
    public static Job backfill(CronJob cron, Instant time, int attempt) {
        return RunJobs.owed(cron, time, attempt, false);
    }

    /** The name of the Job. */
    public String name() {
        return job.getMetadata().getName();
    }

    /**
     * How a run went, for people.
     *
     * @param result {@code Waiting}, {@code Running}, {@code Succeeded}, {@code Stopped}, or {@code Failed} for every other outcome
     */
    public record Summary(String job, Optional<Instant> scheduledAt, Optional<Instant> startedAt,
            Optional<Instant> finishedAt, String result, String failure) {}

    /** How it went. */
    public Summary summary() {
        RecordedRun run = recorded();
        return new Summary(name(), Optional.ofNullable(scheduledTime()),
                held() ? Optional.empty() : Optional.of(startedAt()),
                Timestamps.parse(run.finishedAt()),
                (run.result().isFailure() ? RunResult.Failed : run.result()).name(), run.message());
    }

    /** Its run as the history has it, without output. A run goes on while another Job is about to repeat this one. */
    public RecordedRun recorded() {
        RunOutcome outcome = outcome();
        RunResult result = needsNextJob() ? RunResult.Running : outcome.result();
        RecordedRun run = new RecordedRun(runName(), Objects.toString(scheduledTime(), ""),
                runStartedAt().toString(), "", result, outcome.waitsFor(), outcome.attemptCount(), outcome.attempts(),
                RunParameters.values(job), Authors.read(job, Authors.STARTED_BY),
                result == RunResult.Succeeded ? "" : Authors.read(job, Authors.STOPPED_BY));
        if (!result.hasEnded()) {
            return run;
        }
        // Only the start has fractions of a second, so a quick run could seem to end before it.
        Instant end = Collections.max(List.of(outcome.end(), runStartedAt()));
        return run.with(result, outcome.message(), end.toString());
    }

    /** How long its run took, including retries; zero until it has ended. */
    public Duration duration() {
        RecordedRun run = recorded();
        return run.result().hasEnded() ? ShownRuns.duration(run) : Duration.ZERO;
    }

    /** Whether an operator has asked to stop it. */
    public boolean isStopRequested() {
        return !annotation(Marks.STOP_REQUESTED).isEmpty();
    }

    /** When the pause of {@code retryDelay} ends, if the Job is held for one. */
    public Optional<Instant> pausedUntil() {
        return isBetweenAttempts() ? Optional.of(RetryDelayRules.admissionTime(this)) : Optional.empty();
    }

    /** Whether it is the next attempt of a run with a {@code retryDelay}, and has yet to be admitted. */
    boolean isBetweenAttempts() {
        return state().notBefore() != null && held() && !isStopRequested() && !deleting();
    }

    RunState state() {
        return RunState.of(job);
    }

    /** Whether any of its attempts may have started among changes that the database has lost. */
    boolean isInDoubt() {
        return StartClaim.isInDoubt(job.getSpec().getTemplate().getMetadata());
    }

    RunOutcome outcome() {
        return new RunOutcome(this);
    }

    boolean isSuspended() {
        return Boolean.TRUE.equals(job.getSpec().getSuspend());
    }

    /** When the leader suspended it to replace it; null if it has not. */
    @Nullable
    Instant withdrawnAt() {
        return isSuspended() ? time(annotation(WITHDRAWN)) : null;
    }

    /** Whether the Job controller has confirmed the withdrawal, and so creates no further pod. */
    boolean isWithdrawn() {
        return withdrawnAt() != null && hasCondition("Suspended");
    }

    /** Whether the history has its run with a result of this kind. */
    boolean isRecordedAs(Predicate<RunResult> kind) {
        String recorded = annotation(RECORDED);
        return Stream.of(RunResult.values())
                .anyMatch(result -> kind.test(result) && recorded.startsWith(result.name()));
    }

    /** Whether an attempt is of a Job that this one repeats. */
    boolean inherits(Attempt attempt) {
        return state().attemptIds().contains(attempt.id());
    }

    String uid() {
        return job.getMetadata().getUid();
    }

    String annotation(String name) {
        return new MarkedObject(job).annotation(name);
    }

    boolean deleting() {
        return new MarkedObject(job).ending();
    }

    boolean isBackfill() {
        return !annotation(BACKFILL).isEmpty();
    }

    /** Whether an earlier Job of its run was admitted. */
    boolean isRetry() {
        return state().isRetry();
    }

    /** Whether it is for a backfill, or to catch up. */
    boolean isOfBacklog() {
        return (isBackfill() || !annotation(FIRST_JOB).isEmpty()) && scheduledTime() != null;
    }

    /** Whether a suspension or a cancellation of the backlog keeps it from starting. */
    boolean waitsInBacklog() {
        return isOfBacklog() && held() && !isBetweenAttempts();
    }

    /** The name by which the backlog knows it. */
    String firstJob() {
        return annotation(FIRST_JOB).isEmpty() ? name() : annotation(FIRST_JOB);
    }

    /** Whether it is one of the suspended Jobs that version 0.3.0 created for all times of a backfill at once. */
    public boolean isQueuedByEarlierVersion() {
        return isOfBacklog() && annotation(FIRST_JOB).isEmpty() && held() && !finished() && !isRetry() && !deleting();
    }

    /** Whether Kubernetes has scheduled it, because somebody resumed the CronJob. The leader's Jobs have no controller. */
    boolean isFromResumedCronJob() {
        return held() && scheduledTime() != null
                && job.getMetadata().getOwnerReferences().stream()
                        .anyMatch(owner -> Boolean.TRUE.equals(owner.getController()));
    }

    /** Whether it was created before its time by the API server's clock, so by a leader whose clock was ahead. */
    boolean isPremature() {
        Instant created = time(job.getMetadata().getCreationTimestamp());
        Instant scheduled = scheduledTime();
        return created != null && scheduled != null && created.plus(CronRules.MAX_CLOCK_SKEW).isBefore(scheduled);
    }

    /** Whether it waits for admission. */
    public boolean held() {
        // One that somebody has made from the template's spec alone lacks the annotation.
        boolean unmarked = annotation(Marks.ADMITTED).isEmpty() && job.getSpec().getTemplate().getMetadata() != null
                && job.getSpec().getTemplate().getMetadata().getAnnotations().containsKey(Marks.PROGRAM);
        return (unmarked || annotation(Marks.ADMITTED).equals(Marks.PENDING))
                && isSuspended();
    }

    /** Whether it starts no further attempt, and its last one has ended. */
    public boolean finished() {
        return outcome().result().hasEnded();
    }

    boolean succeeded() {
        return outcome().result() == RunResult.Succeeded;
    }

    boolean stopped() {
        return isStopRequested() && outcome().result() == RunResult.Stopped;
    }

    /** Whether a pod of it has succeeded, which the Job reports before it is complete. */
    boolean hasSucceededPod() {
        JobStatus status = status();
        return requireNonNullElse(status.getSucceeded(), 0) > 0 || (status.getUncountedTerminatedPods() != null
                && !status.getUncountedTerminatedPods().getSucceeded().isEmpty());
    }

    /** Whether its work is not done, although Kubernetes counts it as complete and so will not retry it. */
    boolean needsRepeat() {
        RunOutcome outcome = outcome();
        return outcome.result().isFailure() && outcome.isWronglyComplete();
    }

    int earlierAttempts() {
        return state().attempts();
    }

    /** Whether it has ended, but its run goes on in another Job. */
    boolean needsNextJob() {
        return (needsRepeat() || RetryDelayRules.hasFailedAttempt(this)) && mayRetry();
    }

    boolean mayRetry() {
        DelayedRetries delayed = DelayedRetries.of(job);
        long retriesOfRun = delayed == null ? (long) earlierAttempts() + backoffLimit() : delayed.backoffLimit();
        return !isStopRequested() && !isInDoubt() && outcome().attemptCount() <= retriesOfRun;
    }

    /** Null for a manual run. */
    @Nullable
    Instant scheduledTime() {
        return time(annotation(SCHEDULED));
    }

    /** When it was admitted; before that, when it was created. The Job's own start time corrects a leader's clock that was ahead. */
    Instant startedAt() {
        String mark = annotation(Marks.ADMITTED);
        Instant admitted = mark.equals(Marks.PENDING) ? null : time(mark);
        if (admitted == null) {
            admitted = Timestamps.orEpoch(job.getMetadata().getCreationTimestamp());
        }
        Instant started = time(status().getStartTime());
        return started != null && started.plus(CronRules.MAX_CLOCK_SKEW).isBefore(admitted) ? started : admitted;
    }

    Instant finishedAt() {
        Instant end = time(annotation(COMPLETED));
        JobCondition verdict = condition(hasCondition("Complete") ? "Complete" : "Failed");
        if (end == null && verdict != null) {
            end = time(verdict.getLastTransitionTime());
        }
        if (end == null) {
            end = time(annotation(Marks.STOP_REQUESTED));
        }
        if (end == null) {
            end = withdrawnAt();
        }
        return end == null ? startedAt() : end;
    }

    boolean hasCondition(String type) {
        return condition(type) != null;
    }

    @Nullable
    JobCondition condition(String type) {
        for (JobCondition condition : status().getConditions()) {
            if (type.equals(condition.getType()) && "True".equals(condition.getStatus())) {
                return condition;
            }
        }
        return null;
    }

    JobStatus status() {
        return requireNonNullElseGet(job.getStatus(), JobStatus::new);
    }

    /** The name of its run, which is that of the first Job. */
    public String runName() {
        String first = state().name();
        return first.isEmpty() ? name() : first;
    }

    /** When its run was first admitted; before that, when it began to wait. */
    Instant runStartedAt() {
        Instant inherited = held() && !isRetry() ? state().waitingSince() : state().startedAt();
        return inherited == null ? startedAt() : inherited;
    }

    int backoffLimit() {
        return requireNonNullElse(job.getSpec().getBackoffLimit(), Retries.DEFAULT_BACKOFF_LIMIT);
    }

    private static @Nullable Instant time(@Nullable String text) {
        return Timestamps.parse(text).orElse(null);
    }
}

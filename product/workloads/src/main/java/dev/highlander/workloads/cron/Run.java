package dev.highlander.workloads.cron;

import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import dev.highlander.resources.RestartPolicy;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.resources.internal.Retries;
import dev.highlander.workloads.internal.pipeline.attempt.JobAttempts;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A Job of a cron job. */
public record Run(Job job) {
    /** Annotation: the uid of the Job that this one repeats. */
    public static final String RETRY_OF = "highlander.plexobject.io/retry-of";
    /** Annotation: when the main container had completed and the Job was suspended to stop its sidecars. */
    public static final String COMPLETED = "highlander.plexobject.io/completed";
    private static final String BACKFILL = "highlander.plexobject.io/backfill";
    /** Annotation of the Jobs for a time of the backlog: the name of the first of them, by which the record knows them. */
    private static final String FIRST_JOB = "highlander.plexobject.io/first-job";
    private static final String SCHEDULED_TIME_VARIABLE = "HIGHLANDER_SCHEDULED_TIME";
    private static final String ATTEMPT = "highlander.plexobject.io/attempt";
    private static final String SCHEDULED = "batch.kubernetes.io/cronjob-scheduled-timestamp";
    /** Annotations of a Job that repeats another: the name and the start of its run, and the ids of the attempts that it has taken over. */
    private static final String RUN = "highlander.plexobject.io/run";
    private static final String RUN_STARTED = "highlander.plexobject.io/run-started";
    private static final String INHERITED = "highlander.plexobject.io/inherited-attempts";

    /** The Job of a scheduled time. A whole minute gets the name that Kubernetes gives it, so that the two cannot both run it. */
    static Job scheduled(CronJob cron, Instant time) {
        long seconds = time.getEpochSecond();
        return create(cron, Long.toString(seconds % 60 == 0 ? seconds / 60 : seconds),
                Map.of(SCHEDULED, time.toString()));
    }

    /** The Job of {@code highlander run}; the API server names it. */
    public static Job manual(CronJob cron) {
        Job job = create(cron, "", Map.of("cronjob.kubernetes.io/instantiate", "manual"));
        job.getMetadata().setGenerateName(job.getMetadata().getName());
        job.getMetadata().setName(null);
        // Blocking the CronJob's deletion can need a right that the role edit lacks.
        job.getMetadata().getOwnerReferences().forEach(owner -> owner.setBlockOwnerDeletion(false));
        return job;
    }

    /** A Job that makes up for a past time; {@code attempt}, from 0 to 35, tells several for one time apart. */
    public static Job backfill(CronJob cron, Instant time, int attempt) {
        return owed(cron, time, attempt, false);
    }

    /** The same, for a backfill or to catch up. */
    static Job owed(CronJob cron, Instant time, int attempt, boolean catchUp) {
        String suffix = "b" + Long.toString(time.getEpochSecond(), Character.MAX_RADIX)
                + Integer.toString(attempt, Character.MAX_RADIX);
        Map<String, String> annotations = new TreeMap<>(
                Map.of(SCHEDULED, time.toString(), FIRST_JOB, cron.getMetadata().getName() + "-" + suffix));
        if (!catchUp) {
            annotations.put(BACKFILL, "true");
        }
        return create(cron, suffix, annotations);
    }

    /** The Job that repeats this one with the present template and the attempts that remain. Its name follows from this one's uid, so there is only one. */
    Job retry(CronJob cron) {
        int used = outcome().attemptCount();
        Map<String, String> annotations = new TreeMap<>(Map.of(RETRY_OF, uid(), ATTEMPT, Integer.toString(used), RUN,
                runName(), RUN_STARTED, runStartedAt().toString(),
                JobAttempts.ANNOTATION, JobAttempts.toStore(job), INHERITED,
                JobAttempts.of(job).stream().map(Attempt::id).collect(Collectors.joining(","))));
        scheduledTime().ifPresent(time -> annotations.put(SCHEDULED, time.toString()));
        if (isBackfill()) {
            annotations.put(BACKFILL, "true");
        }
        if (isOfBacklog()) {
            annotations.put(FIRST_JOB, firstJob());
        }
        Job retry = create(cron, "r" + Integer.toHexString(uid().hashCode()), annotations);
        retry.getSpec().setBackoffLimit(Math.max(0, backoffLimit(retry) - used));
        if (backoffLimit(retry) == 0) {
            retry.getSpec().getTemplate().getSpec().setRestartPolicy(RestartPolicy.Never.name());
        }
        return retry;
    }

    /** The CronJob owns the Job without being its controller, or Kubernetes would warn of a Job that it did not create, and prune it. */
    private static Job create(CronJob cron, String suffix, Map<String, String> annotations) {
        var template = cron.getSpec().getJobTemplate();
        Job job = new JobBuilder().withMetadata(template.getMetadata()).editOrNewMetadata()
                .withName(cron.getMetadata().getName() + "-" + suffix)
                .withNamespace(cron.getMetadata().getNamespace()).addToAnnotations(annotations)
                .addNewOwnerReference().withApiVersion("batch/v1").withKind("CronJob")
                .withName(cron.getMetadata().getName())
                .withUid(cron.getMetadata().getUid()).withBlockOwnerDeletion(true).endOwnerReference().endMetadata()
                .withSpec(template.getSpec()).build();
        PodSpec pod = job.getSpec().getTemplate().getSpec();
        // First, so that other variables can refer to it, and one of the same name wins.
        Optional.ofNullable(annotations.get(SCHEDULED)).map(time -> new EnvVar(SCHEDULED_TIME_VARIABLE, time, null))
                .ifPresent(variable -> Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream())
                        .forEach(container -> container
                                .setEnv(Stream.concat(Stream.of(variable), container.getEnv().stream()).toList())));
        return job;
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
        return new Summary(name(), scheduledTime(), held() ? Optional.empty() : Optional.of(startedAt()),
                Timestamps.parse(run.finishedAt()),
                (run.result().isFailure() ? RunResult.Failed : run.result()).name(), run.message());
    }

    /** Its run as the history has it, without output. A run goes on while another Job is about to repeat this one. */
    public RecordedRun recorded() {
        RunOutcome outcome = outcome();
        RunResult result = needsRepeat() && mayRetry() ? RunResult.Running : outcome.result();
        RecordedRun run = new RecordedRun(runName(), scheduledTime().map(Instant::toString).orElse(""),
                runStartedAt().toString(), "", result, outcome.waitsFor(), outcome.attemptCount(), outcome.attempts());
        return result.hasEnded()
                ? run.with(result, outcome.message(), outcome.end().orElseGet(this::finishedAt).toString())
                : run;
    }

    /** How long its run took, including retries; zero until it has ended. */
    public Duration duration() {
        return Timestamps.parse(recorded().finishedAt()).map(end -> Duration.between(runStartedAt(), end))
                .filter(Duration::isPositive).orElse(Duration.ZERO);
    }

    /** Whether an operator has asked to stop it. */
    public boolean isStopRequested() {
        return !annotation(Marks.STOP_REQUESTED).isEmpty();
    }

    RunOutcome outcome() {
        return new RunOutcome(this);
    }

    boolean isSuspended() {
        return Boolean.TRUE.equals(job.getSpec().getSuspend());
    }

    /** Whether an attempt is of a Job that this one repeats. */
    boolean inherits(Attempt attempt) {
        return annotation(INHERITED).contains(attempt.id());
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

    boolean isRetry() {
        return !annotation(RETRY_OF).isEmpty();
    }

    /** Whether it is for a backfill, or to catch up. */
    boolean isOfBacklog() {
        return (isBackfill() || !annotation(FIRST_JOB).isEmpty()) && scheduledTime().isPresent();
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
        return held() && scheduledTime().isPresent()
                && job.getMetadata().getOwnerReferences().stream()
                        .anyMatch(owner -> Boolean.TRUE.equals(owner.getController()));
    }

    /** Whether it was created before its time by the API server's clock, so by a leader whose clock was ahead. */
    boolean isPremature() {
        return Timestamps.parse(job.getMetadata().getCreationTimestamp())
                .flatMap(created -> scheduledTime().filter(created.plus(CronRules.MAX_CLOCK_SKEW)::isBefore))
                .isPresent();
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
        JobStatus status = requireNonNullElseGet(job.getStatus(), JobStatus::new);
        return requireNonNullElse(status.getSucceeded(), 0) > 0 || (status.getUncountedTerminatedPods() != null
                && !status.getUncountedTerminatedPods().getSucceeded().isEmpty());
    }

    /** Whether its work is not done, although Kubernetes counts it as complete and so will not retry it. */
    boolean needsRepeat() {
        RunOutcome outcome = outcome();
        return outcome.result().isFailure() && outcome.isWronglyComplete();
    }

    int earlierAttempts() {
        return annotation(ATTEMPT).matches("[0-9]{1,9}") ? Integer.parseInt(annotation(ATTEMPT)) : 0;
    }

    boolean mayRetry() {
        return !isStopRequested() && outcome().attemptCount() - earlierAttempts() <= backoffLimit(job);
    }

    Optional<Instant> scheduledTime() {
        return Timestamps.parse(annotation(SCHEDULED));
    }

    /** When it was admitted; before that, when it was created. The Job's own start time corrects a leader's clock that was ahead. */
    Instant startedAt() {
        Instant admitted = Timestamps.parse(annotation(Marks.ADMITTED))
                .orElseGet(() -> Timestamps.orEpoch(job.getMetadata().getCreationTimestamp()));
        return Optional.ofNullable(job.getStatus()).flatMap(status -> Timestamps.parse(status.getStartTime()))
                .filter(started -> started.plus(CronRules.MAX_CLOCK_SKEW).isBefore(admitted)).orElse(admitted);
    }

    Instant finishedAt() {
        return recordedEnd().orElseGet(this::startedAt);
    }

    private Optional<Instant> recordedEnd() {
        return Timestamps.parse(annotation(COMPLETED))
                .or(() -> condition("Complete").or(() -> condition("Failed"))
                        .flatMap(end -> Timestamps.parse(end.getLastTransitionTime())))
                .or(() -> Timestamps.parse(annotation(Marks.STOP_REQUESTED)));
    }

    Optional<JobCondition> condition(String type) {
        return Stream.ofNullable(job.getStatus()).flatMap(status -> status.getConditions().stream())
                .filter(condition -> type.equals(condition.getType()) && "True".equals(condition.getStatus()))
                .findFirst();
    }

    private String runName() {
        return annotation(RUN).isEmpty() ? name() : annotation(RUN);
    }

    private Instant runStartedAt() {
        return Timestamps.parse(annotation(RUN_STARTED)).orElseGet(this::startedAt);
    }

    private static int backoffLimit(Job job) {
        return requireNonNullElse(job.getSpec().getBackoffLimit(), Retries.DEFAULT_BACKOFF_LIMIT);
    }
}

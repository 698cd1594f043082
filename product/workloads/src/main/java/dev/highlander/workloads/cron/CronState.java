package dev.highlander.workloads.cron;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.cron.WallClockSchedule;
import dev.highlander.reconcile.internal.ParseCache;
import dev.highlander.resources.CatchUpPolicy;
import dev.highlander.resources.ConcurrencyPolicy;
import dev.highlander.resources.custom.Backlog;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.guard.GuardedPod;
import dev.highlander.workloads.internal.backlog.Backlogs;
import dev.highlander.workloads.internal.backlog.SucceededTimes;
import dev.highlander.workloads.internal.backlog.TimeRange;
import dev.highlander.workloads.internal.guard.pod.ImagePins;
import dev.highlander.workloads.internal.pipeline.plan.FailedPulls;
import dev.highlander.workloads.render.MarkedObject;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything on which the runs of a cron job depend. The schedule is read from the CronJob, not from the workload, so that runs go on while the
 * workload's spec is invalid or unknown to the leader.
 *
 * @param runs its Jobs
 * @param interrupted uids of Jobs whose pod exited with 0 because it was told to stop, beyond those whose attempts show that
 * @param defaultZone the time zone of a schedule that names none
 */
public record CronState(CronJob cron, List<Run> runs, List<Pod> pods, RunHistory history, Set<String> interrupted,
        Instant now, ZoneId defaultZone) {
    private static final ParseCache<Map.Entry<String, ZoneId>, WallClockSchedule> SCHEDULES = new ParseCache<>(256,
            inZone -> new WallClockSchedule(inZone.getKey(), inZone.getValue()));

    /** Orders the runs by their start. */
    public CronState {
        runs = runs.stream().sorted(Comparator.comparing(Run::startedAt).thenComparing(Run::name)).toList();
    }

    /** Whether the leader starts this CronJob's Jobs. Kubernetes does until the leader has taken it over. */
    public static boolean isScheduledByLeader(CronJob cron) {
        return !new MarkedObject(cron).annotation(Marks.SUSPENDED).isEmpty();
    }

    /** Whether the workload is suspended. */
    public static boolean isSuspended(CronJob cron) {
        return isScheduledByLeader(cron)
                ? new MarkedObject(cron).annotation(Marks.SUSPENDED).equals("true")
                : Boolean.TRUE.equals(cron.getSpec().getSuspend());
    }

    /** When the next run that is not due yet starts: its scheduled time, plus the {@link #delay}. */
    public Optional<Instant> nextTime() {
        List<Instant> due = due();
        return schedule(history.schedule())
                .flatMap(schedule -> schedule.next(due.isEmpty() ? cursor() : due.getLast())).map(this::startOf);
    }

    /** By how much {@code jitter} delays each scheduled run. */
    public Duration delay() {
        String seconds = new MarkedObject(cron).annotation(Marks.DELAY);
        return Duration.ofSeconds(seconds.matches("[0-9]{1,9}") ? Long.parseLong(seconds) : 0);
    }

    /** Its {@code concurrencyGroup}. */
    public Optional<String> group() {
        return Optional.of(new MarkedObject(cron).label(Marks.GROUP)).filter(group -> !group.isEmpty());
    }

    /** When the run of a scheduled time is to start. Deadlines count from then. */
    Instant startOf(Instant scheduled) {
        return scheduled.plus(delay());
    }

    /** The runs that have neither succeeded nor failed. */
    public List<Run> unfinished() {
        return runs.stream().filter(run -> !run.finished()).toList();
    }

    /** The Jobs that wait for admission. One of the backlog does not while the workload is suspended. */
    public static List<Run> waiting(CronJob cron, List<Run> runs) {
        return runs.stream()
                .filter(run -> run.held() && !run.deleting() && !run.isStopRequested() && !isRepeated(run, runs))
                .filter(run -> !run.isOfBacklog() || !isSuspended(cron)).toList();
    }

    /** When a run last succeeded. */
    public Optional<Instant> lastSuccess() {
        Stream<String> recorded = Stream.concat(
                Optional.ofNullable(cron.getStatus()).map(CronJobStatus::getLastSuccessfulTime).stream(),
                Stream.of(history.lastRun().time()).filter(_ -> history.lastRun().error().isEmpty()));
        return Stream
                .concat(recorded,
                        runs.stream().filter(run -> run.succeeded() && !wasInterrupted(run))
                                .map(run -> run.finishedAt().toString()))
                .map(this::plausible).filter(Instant.EPOCH::isBefore).max(Comparator.naturalOrder());
    }

    /** The scheduled times that have succeeded, by the record and by the Jobs that are kept. */
    public SucceededTimes succeeded() {
        SucceededTimes times = recordedSuccesses();
        TimeRange.Source source = source();
        for (Run run : runs) {
            if (run.succeeded() && !wasInterrupted(run) && !isRepeated(run) && run.scheduledTime().isPresent()) {
                times = times.plus(run.scheduledTime().get(), source);
            }
        }
        return times;
    }

    SucceededTimes recordedSuccesses() {
        return SucceededTimes.parse(history.succeeded(), recordedSource());
    }

    /** The latest scheduled times that have come and are neither started, owed nor missed, oldest first. */
    List<Instant> due() {
        return pending(now.minus(delay()));
    }

    /** The latest scheduled times after the cursor and up to an instant. */
    List<Instant> pending(Instant upTo) {
        return schedule(history.schedule()).map(schedule -> schedule.recent(cursor(), upTo)).orElse(List.of());
    }

    Backlog backlog() {
        return history.backlog();
    }

    /** The oldest time that is owed by {@code catchUpPolicy}. */
    Optional<Instant> nextCatchUp() {
        return Backlogs.next(backlog()).filter(Backlog.Owed::catchUp).map(owed -> Instant.parse(owed.first()));
    }

    /** The backlog's entry for a Job. */
    Optional<Backlog.Started> started(Run run) {
        return backlog().started().stream().filter(entry -> entry.job().equals(run.firstJob())).findFirst();
    }

    /** Why a time may not start any more, if that is so. */
    Optional<String> pastDeadline(Instant time) {
        return Optional.ofNullable(cron.getSpec().getStartingDeadlineSeconds())
                .filter(deadline -> now.isAfter(startOf(time).plusSeconds(deadline)))
                .map(deadline -> "it could not start within startingDeadlineSeconds (" + deadline + ")");
    }

    /** The schedule to follow, without a position. */
    RunHistory.Schedule wantedSchedule() {
        return new RunHistory.Schedule(isSuspended(cron) ? "" : cron.getSpec().getSchedule(),
                requireNonNullElse(cron.getSpec().getTimeZone(), ""), "", "");
    }

    /** False after an edit, a suspension or a resumption that is not recorded yet. */
    boolean followsSchedule() {
        RunHistory.Schedule recorded = history.schedule();
        return !recorded.cursor().isEmpty() && recorded.expression().equals(wantedSchedule().expression())
                && recorded.timeZone().equals(wantedSchedule().timeZone());
    }

    /** The CronJob's schedule. */
    TimeRange.Source source() {
        return new TimeRange.Source(cron.getSpec().getSchedule(), zone());
    }

    /** The schedule that the record follows; the CronJob's if it follows none. */
    TimeRange.Source recordedSource() {
        RunHistory.Schedule recorded = history.schedule();
        return recorded.expression().isEmpty() ? source() : new TimeRange.Source(recorded.expression(), zone(recorded));
    }

    boolean catchesUpAll() {
        return new MarkedObject(cron).annotation(Marks.CATCH_UP).equals(CatchUpPolicy.All.name());
    }

    /** Whether the template has changed since a Job was created. */
    boolean isOutdated(Run run) {
        return !run.annotation(Marks.TEMPLATE).equals(new MarkedObject(cron).annotation(Marks.TEMPLATE));
    }

    /**
     * Whether the guard has chosen other images since a Job was created: a tag has another digest, or a pod cannot pull
     * an agent that the template no longer has.
     */
    boolean hasOldImages(Run run) {
        PodSpec present = run.job().getSpec().getTemplate().getSpec();
        if (present == null || !GuardedPod.isGuarded(present)) {
            return false;
        }
        return ImagePins.hasMoved(present, cron.getSpec().getJobTemplate().getSpec().getTemplate().getSpec())
                || new FailedPulls(podsOf(run).stream().map(PodFacts::pod).toList()).areEndedBy(cron);
    }

    /** Whether another Job repeats this one. */
    boolean isRepeated(Run run) {
        return isRepeated(run, runs);
    }

    private static boolean isRepeated(Run run, List<Run> runs) {
        return runs.stream().anyMatch(other -> other.annotation(Run.RETRY_OF).equals(run.uid()));
    }

    /** A recorded time, unless a clock that was ahead has written it. */
    Instant plausible(@Nullable String time) {
        return Timestamps.parse(time).filter(parsed -> parsed.isBefore(now.plus(CronRules.MAX_CLOCK_SKEW)))
                .orElse(Instant.EPOCH);
    }

    Instant cursor() {
        return Timestamps.parse(history.schedule().cursor()).orElse(now);
    }

    Optional<WallClockSchedule> schedule(RunHistory.Schedule recorded) {
        return recorded.expression().isEmpty()
                ? Optional.empty()
                : Optional.of(SCHEDULES.get(Map.entry(recorded.expression(), zone(recorded))));
    }

    private ZoneId zone(RunHistory.Schedule recorded) {
        return recorded.timeZone().isEmpty() ? defaultZone : ZoneId.of(recorded.timeZone());
    }

    /** The time zone of the CronJob's schedule. */
    public ZoneId zone() {
        return Optional.ofNullable(cron.getSpec().getTimeZone()).map(ZoneId::of).orElse(defaultZone);
    }

    ConcurrencyPolicy policy() {
        return ConcurrencyPolicy.valueOf(cron.getSpec().getConcurrencyPolicy());
    }

    List<PodFacts> podsOf(Run run) {
        return pods.stream().filter(pod -> pod.hasOwnerReferenceFor(run.uid())).map(PodFacts::new).toList();
    }

    /** Whether a process of an earlier run may be alive, or may yet be started. */
    boolean busy() {
        return unfinished().stream().anyMatch(run -> !run.held())
                || pods.stream().anyMatch(pod -> !new PodFacts(pod).ended());
    }

    /** Whether the Job is complete only because its pod exited with 0 when it was told to stop. */
    boolean wasInterrupted(Run run) {
        return run.needsRepeat() || (interrupted.contains(run.uid()) && run.succeeded());
    }
}

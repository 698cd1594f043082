package dev.highlander.workloads.cron.rules;

import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import dev.highlander.cron.WallClockSchedule;
import dev.highlander.host.HostProgram;
import dev.highlander.host.RunWrites;
import dev.highlander.reconcile.internal.Deadlines;
import dev.highlander.reconcile.internal.ParseCache;
import dev.highlander.resources.custom.Backlog;
import dev.highlander.resources.custom.Backlog.Started;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.base.objects.MarkedObject;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.Backlogs;
import dev.highlander.workloads.base.runs.IndexedPods;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.base.runs.RunPolicy;
import dev.highlander.workloads.base.runs.SucceededTimes;
import dev.highlander.workloads.base.runs.TimeRange;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Everything on which the runs of a cron job depend. The schedule is read from the CronJob, not from the workload, so that runs go on while the
 * workload's spec is invalid or unknown to the leader.
 *
 * @param runs its Jobs
 * @param interrupted uids of Jobs whose pod exited with 0 because it was told to stop, beyond those whose attempts show that
 * @param defaultZone the time zone of a schedule that names none
 * @param blockedPods uids of pods of which only an event tells that they cannot start, as after a failed mount
 * @param deadlines the ends of its waits
 */
public record CronState(CronJob cron, List<Run> runs, List<Pod> pods, RunHistory history, Set<String> interrupted,
        Instant now, ZoneId defaultZone, Set<String> blockedPods, Deadlines deadlines) {
    private static final ParseCache<Map.Entry<String, ZoneId>, WallClockSchedule> SCHEDULES = new ParseCache<>(256,
            inZone -> new WallClockSchedule(inZone.getKey(), inZone.getValue()));

    /** Orders the runs by their start. */
    public CronState {
        runs = IndexedRuns.of(runs);
        pods = IndexedPods.of(pods);
    }

    /** For a clock that is never set back. */
    public CronState(CronJob cron, List<Run> runs, List<Pod> pods, RunHistory history, Set<String> interrupted,
            Instant now, ZoneId defaultZone, Set<String> blockedPods) {
        this(cron, runs, pods, history, interrupted, now, defaultZone, blockedPods, Deadlines.WALL_CLOCK);
    }

    /** The same without knowledge of events. */
    public CronState(CronJob cron, List<Run> runs, List<Pod> pods, RunHistory history, Set<String> interrupted,
            Instant now, ZoneId defaultZone) {
        this(cron, runs, pods, history, interrupted, now, defaultZone, Set.of());
    }

    /** When the next run that is not due yet starts: its scheduled time, plus the {@link #delay}. */
    public Optional<Instant> nextTime() {
        if (history.schedule().expression().isEmpty()) {
            return Optional.empty();
        }
        List<Instant> due = due();
        return parse(history.schedule()).next(due.isEmpty() ? cursor() : due.getLast()).map(this::startOf);
    }

    /** The same state with the leader's memory of its waits. */
    public CronState with(Deadlines known) {
        return new CronState(cron, runs, pods, history, interrupted, now, defaultZone, blockedPods, known);
    }

    /** If the clock has been set back over a scheduled time, the instant up to which no time starts again. */
    public Optional<Instant> awaitedTime() {
        if (history.schedule().expression().isEmpty() || !cursor().isAfter(now.plus(CronRules.USUAL_CLOCK_SKEW))) {
            return Optional.empty();
        }
        Instant next = parse(history.schedule()).next(now).orElse(Instant.MAX);
        return next.isAfter(cursor()) ? Optional.empty() : Optional.of(cursor());
    }

    /** When the pause of a run's {@code retryDelay} ends. Asking also starts the countdown of its deadline, so this is for every unfinished run. */
    public Optional<Instant> endOfPause(Run run) {
        Instant end = RetryDelayRules.admissionTime(this, run);
        return run.isBetweenAttempts() ? Optional.of(end) : Optional.empty();
    }

    /** When a wait ends, also if the clock has been set back since it began. */
    Instant deadline(Instant recorded, Duration length) {
        return deadlines.corrected(recorded, length, now);
    }

    /** By how much {@code jitter} delays each scheduled run. */
    public Duration delay() {
        return policy().delay();
    }

    /** Its {@code concurrencyGroup}. */
    public Optional<String> group() {
        String group = policy().group();
        return group.isEmpty() ? Optional.empty() : Optional.of(group);
    }

    /** When the run of a scheduled time is to start. Deadlines count from then. */
    Instant startOf(Instant scheduled) {
        return scheduled.plus(delay());
    }

    /** The runs that have neither succeeded nor failed. */
    public List<Run> unfinished() {
        return IndexedRuns.of(runs).unfinished();
    }

    /** The runs that the CronJob's status lists as active. */
    public List<Run> active() {
        return unfinished().stream().filter(run -> !run.deleting() && !run.waitsInBacklog()).toList();
    }

    /** For a job that has left the config file: whether a run, or the record of its result, still needs the CronJob. */
    public boolean isFinishing() {
        return RemovedJobRules.isFinishing(this);
    }

    /** Whether a pod is of a run that has not begun, and so does not go on if its job has left the config file. */
    public boolean isOfUnstartedRun(Pod pod) {
        return RemovedJobRules.isOfUnstartedRun(this, pod);
    }

    /** If a host program's run has only just started, when the CronJob's status must list it. A short run has ended by then. */
    public Optional<Instant> unlistedUntil(Run run) {
        Instant end = run.startedAt().plus(RunWrites.PROGRESS_DELAY);
        boolean isNew = !now.isBefore(run.startedAt()) && now.isBefore(end);
        return isNew && HostProgram.isRun(run.job()) ? Optional.of(end) : Optional.empty();
    }

    /** The Jobs that wait for admission. One of the backlog does not while the workload is suspended. */
    public static List<Run> waiting(CronJob cron, List<Run> runs) {
        IndexedRuns indexed = IndexedRuns.of(runs);
        List<Run> waiting = new ArrayList<>();
        for (Run run : runs) {
            if (!run.held() || run.deleting() || run.isStopRequested() || indexed.successor(run) != null) {
                continue;
            }
            if (!run.waitsInBacklog() || !RunPolicy.isSuspended(cron)) {
                waiting.add(run);
            }
        }
        return waiting;
    }

    /** When a run last succeeded. */
    public Optional<Instant> lastSuccess() {
        List<Instant> times = new ArrayList<>();
        times.add(plausible(status().getLastSuccessfulTime()));
        if (history.lastRun().error().isEmpty()) {
            times.add(plausible(history.lastRun().time()));
        }
        for (Run run : runs) {
            if (hasSucceeded(run)) {
                times.add(plausibleEnd(run));
            }
        }
        Instant last = Collections.max(times);
        return last.isAfter(Instant.EPOCH) ? Optional.of(last) : Optional.empty();
    }

    /** The scheduled times that have succeeded, by the record and by the Jobs that are kept. */
    public SucceededTimes succeeded() {
        SucceededTimes times = recordedSuccesses();
        TimeRange.Source source = source();
        for (Run run : runs) {
            Instant time = run.scheduledTime();
            if (time != null && hasSucceeded(run) && !isRepeated(run)) {
                times = times.plus(time, source);
            }
        }
        return times;
    }

    SucceededTimes recordedSuccesses() {
        return SucceededTimes.parse(history.succeeded(), recordedSource());
    }

    /** The latest scheduled times that have come and are neither started, owed nor missed, oldest first. */
    List<Instant> due() {
        return pending(history.schedule(), now.minus(delay()));
    }

    /** The latest scheduled times after the cursor and up to an instant. */
    List<Instant> pending(RunHistory.Schedule schedule, Instant upTo) {
        return schedule.expression().isEmpty() ? List.of() : parse(schedule).recent(cursor(), upTo);
    }

    Backlog backlog() {
        return history.backlog();
    }

    /** The oldest time that is owed by {@code catchUpPolicy}. */
    @Nullable
    Instant nextCatchUp() {
        Backlog.Owed next = Backlogs.next(backlog()).orElse(null);
        return next != null && next.catchUp() ? Instant.parse(next.first()) : null;
    }

    @Nullable
    Started backlogEntry(Run run) {
        for (Started entry : backlog().started()) {
            if (entry.job().equals(run.firstJob())) {
                return entry;
            }
        }
        return null;
    }

    /** Whether the run of a scheduled time should have started more than {@code tolerance} ago. */
    boolean isLate(Instant scheduled, Duration tolerance) {
        return now.isAfter(startOf(scheduled).plus(tolerance));
    }

    /** The last time that is recorded as missed, or one before all others. */
    Instant lastMissed() {
        return Timestamps.orEpoch(history.schedule().missed());
    }

    /** The schedule to follow, without a position. */
    RunHistory.Schedule wantedSchedule() {
        return new RunHistory.Schedule(RunPolicy.isSuspended(cron) ? "" : cron.getSpec().getSchedule(),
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

    boolean suspended() {
        return RunPolicy.isSuspended(cron);
    }

    CronJobStatus status() {
        return requireNonNullElseGet(cron.getStatus(), CronJobStatus::new);
    }

    PodSpec podTemplate() {
        return cron.getSpec().getJobTemplate().getSpec().getTemplate().getSpec();
    }

    /** Whether the template has changed since a Job was created. */
    boolean isOutdated(Run run) {
        return !run.annotation(Marks.TEMPLATE).equals(new MarkedObject(cron).annotation(Marks.TEMPLATE));
    }

    /** Whether another Job repeats this one. */
    boolean isRepeated(Run run) {
        return successor(run) != null;
    }

    @Nullable
    Run successor(Run run) {
        return IndexedRuns.of(runs).successor(run);
    }

    List<Run> unfinishedRetries() {
        return IndexedRuns.of(runs).unfinishedRetries();
    }

    /** A recorded time, unless a clock that was ahead has written it. */
    Instant plausible(@Nullable String time) {
        return plausible(Timestamps.orEpoch(time));
    }

    private Instant plausible(Instant time) {
        return time.isBefore(now.plus(CronRules.MAX_CLOCK_SKEW)) ? time : Instant.EPOCH;
    }

    Instant plausibleEnd(Run run) {
        return plausible(run.finishedAt());
    }

    Instant cursor() {
        return Timestamps.parse(history.schedule().cursor()).orElse(now);
    }

    WallClockSchedule parse(RunHistory.Schedule schedule) {
        return SCHEDULES.get(Map.entry(schedule.expression(), zone(schedule)));
    }

    private ZoneId zone(RunHistory.Schedule recorded) {
        return recorded.timeZone().isEmpty() ? defaultZone : ZoneId.of(recorded.timeZone());
    }

    /** The time zone of the CronJob's schedule. */
    public ZoneId zone() {
        return zone(wantedSchedule());
    }

    RunPolicy policy() {
        return RunPolicy.of(cron);
    }

    List<PodFacts> podsOf(Run run) {
        return IndexedPods.of(pods).ownedBy(run.job()).map(PodFacts::new).toList();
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

    boolean hasSucceeded(Run run) {
        return run.succeeded() && !wasInterrupted(run);
    }

    /** As {@link Run#needsNextJob}, also for the Jobs in {@link #interrupted}. */
    boolean needsNextJob(Run run) {
        return run.needsNextJob() || (wasInterrupted(run) && run.mayRetry());
    }

    /** Whether the Job's program is running, or has exited with 0. */
    boolean isRunningOrDone(Run run) {
        return run.hasSucceededPod() || podsOf(run).stream().anyMatch(pod -> pod.running() || pod.exitedWithZero());
    }

    /** Why a finished run failed; empty if it succeeded. */
    String failure(Run run) {
        return run.succeeded() && wasInterrupted(run)
                ? "it was interrupted, and backoffLimit allows no further try"
                : run.outcome().message();
    }
}

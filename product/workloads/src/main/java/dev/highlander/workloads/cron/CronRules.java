package dev.highlander.workloads.cron;

import static java.util.Objects.requireNonNullElse;
import static java.util.Objects.requireNonNullElseGet;

import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.internal.HostProgram;
import dev.highlander.resources.ConcurrencyPolicy;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunHistory.LastRun;
import dev.highlander.resources.custom.RunHistory.Schedule;
import dev.highlander.workloads.internal.backlog.Backlogs;
import dev.highlander.workloads.internal.backlog.SucceededTimes;
import dev.highlander.workloads.internal.pipeline.plan.Removal;
import dev.highlander.workloads.render.Marks;
import dev.highlander.workloads.render.PodTemplates;
import dev.highlander.workloads.report.PodFacts;
import dev.highlander.workloads.report.Timestamps;
import io.fabric8.kubernetes.api.model.ObjectReference;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.CronJobStatus;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Decides the next write for a cron job. A scheduled time runs exactly once by three writes, between any two of which the leader may change:
 *
 * <ol>
 * <li>Its Job is created suspended, under a name that follows from the time, so there is at most one.
 * <li>The recorded cursor moves to the time, so no Job is created for it again, even after this one is deleted.
 * <li>The Job is admitted when no process of another run can be alive. Manual runs and retries pass this step too.
 * </ol>
 *
 * <p>Past times follow {@link BacklogRules}.
 */
public final class CronRules {
    /** How late a time is still run although a later one has come. Longer than a change of leaders takes. */
    private static final Duration CATCH_UP = Duration.ofMinutes(2);
    /** A run that starts within this time counts as punctual. */
    static final Duration ON_TIME = Duration.ofSeconds(30);
    /** How long a run may take to start before a changed template replaces it. */
    private static final Duration STUCK = Duration.ofSeconds(10);

    /** How far the clocks of leaders and the API server may differ before one counts as wrong. */
    public static final Duration MAX_CLOCK_SKEW = Duration.ofMinutes(1);

    /** Keeps the hung runs of one host program from taking all of its node's pods. */
    private static final int MAX_HOST_RUNS = 25;

    private CronRules() {}

    /** The next action; empty if there is nothing to do now. */
    public static Optional<CronAction> decide(CronState state) {
        return decide(state, true);
    }

    /** The same; no Job is admitted unless {@code mayAdmit}, as while another cron job has the {@code concurrencyGroup}. */
    public static Optional<CronAction> decide(CronState state, boolean mayAdmit) {
        return migrateSucceeded(state).or(() -> advanceCursor(state)).or(() -> BacklogRules.catchUp(state))
                .or(() -> followSchedule(state)).or(() -> BacklogRules.takeOver(state)).or(() -> retractSuccess(state))
                .or(() -> state.runs().stream().filter(run -> !run.deleting())
                        .flatMap(run -> repair(state, run).stream()).findFirst())
                .or(() -> removeRestoredPod(state)).or(() -> BacklogRules.track(state))
                .or(() -> BacklogRules.recordResult(state)).or(() -> recordResult(state)).or(() -> giveUpWaiting(state))
                .or(() -> admit(state).filter(_ -> mayAdmit))
                .or(() -> publish(state))
                // Before a new Job, which a quota may refuse until the old ones are gone.
                .or(() -> prune(state, true,
                        requireNonNullElse(state.cron().getSpec().getSuccessfulJobsHistoryLimit(), 3)))
                .or(() -> prune(state, false,
                        requireNonNullElse(state.cron().getSpec().getFailedJobsHistoryLimit(), 1)))
                .or(() -> start(state)).or(() -> BacklogRules.start(state));
    }

    /** What to do when a quota of Jobs keeps refusing a new one: delete the oldest Job whose result is recorded. */
    public static Optional<CronAction> makeRoom(CronState state) {
        Instant recorded = state.plausible(state.history().lastRun().time());
        return state.runs().stream()
                .filter(run -> run.finished() && !run.deleting() && state.started(run).isEmpty()
                        && (run.stopped() || !state.plausible(run.finishedAt().toString()).isAfter(recorded))
                        && !(state.wasInterrupted(run) && run.mayRetry()))
                .findFirst().map(run -> new CronAction.Delete(run.job(), "the quota of Jobs has no room for the next"));
    }

    /** Adds the schedule to the ranges of version 0.3.0, before an edit can replace it. */
    private static Optional<CronAction> migrateSucceeded(CronState state) {
        return SucceededTimes.lacksSchedule(state.history().succeeded())
                ? Optional.of(new CronAction.Save(state.history().withSucceeded(state.recordedSuccesses().format())))
                : Optional.empty();
    }

    /** The event of an eviction may arrive after the Job has been recorded as a success. */
    private static Optional<CronAction> retractSuccess(CronState state) {
        return state.runs().stream().filter(state::wasInterrupted)
                .filter(run -> run.scheduledTime().filter(time -> state.recordedSuccesses().contains(time)).isPresent())
                .filter(run -> state.runs().stream().noneMatch(other -> other.succeeded()
                        && !state.wasInterrupted(other) && other.scheduledTime().equals(run.scheduledTime())))
                .findFirst().map(run -> new CronAction.Save(state.history()
                        .withSucceeded(state.recordedSuccesses().minus(run.scheduledTime().orElseThrow()).format())
                        .with(run.isOfBacklog() && state.started(run).isEmpty()
                                ? Backlogs.reopen(state.backlog(), BacklogRules.entry(state, run))
                                : state.backlog())));
    }

    /** An edited or resumed schedule counts from now, so the edit causes no run. A pending time that both schedules share stays due. */
    private static Optional<CronAction> followSchedule(CronState state) {
        if (state.followsSchedule()) {
            return Optional.empty();
        }
        CronJob cron = state.cron();
        Schedule old = state.history().schedule();
        Schedule next = state.wantedSchedule();
        Instant cursor;
        if (old.cursor().isEmpty()) {
            // Go on where Kubernetes, or a record that was lost, left off.
            cursor = Timestamps.parse(status(cron).getLastScheduleTime())
                    .or(() -> Timestamps.parse(cron.getMetadata().getCreationTimestamp())).orElse(state.now());
        } else {
            Set<Instant> pending = Set.copyOf(state.pending(state.now()));
            cursor = state.schedule(next).stream()
                    .flatMap(schedule -> schedule.recent(state.cursor(), state.now()).reversed().stream())
                    .takeWhile(pending::contains).min(Comparator.naturalOrder()).map(shared -> shared.minusSeconds(1))
                    .orElse(state.now().isAfter(state.cursor()) ? state.now() : state.cursor());
        }
        return Optional.of(new CronAction.Save(state.history().with(moved(next, cursor, ""))));
    }

    private static Optional<CronAction> advanceCursor(CronState state) {
        Schedule schedule = state.history().schedule();
        return lastScheduled(state).filter(time -> !schedule.cursor().isEmpty() && state.cursor().isBefore(time))
                .map(time -> new CronAction.Save(
                        state.history().with(
                                moved(schedule, time,
                                        state.now().isBefore(state.startOf(time).plus(ON_TIME))
                                                ? ""
                                                : schedule.missed()))));
    }

    /** Ends or repeats a run that Kubernetes would leave open or count wrongly. */
    private static Optional<CronAction> repair(CronState state, Run run) {
        if (run.isFromResumedCronJob()) {
            return Optional.of(new CronAction.Delete(run.job(),
                    "Kubernetes scheduled it because the CronJob was resumed; resume the workload instead"));
        }
        if (state.isRepeated(run)) {
            return Optional.of(new CronAction.Delete(run.job(), "another Job repeats it"));
        }
        if (state.wasInterrupted(run) && run.mayRetry()) {
            return Optional.of(new CronAction.Create(run.retry(state.cron()),
                    "Job " + run.name() + " was interrupted"));
        }
        if (run.finished()) {
            return Optional.empty();
        }
        if (run.isStopRequested()) {
            // Only once the condition of the wait for admission is gone does the next one confirm that no more pods are created.
            return Optional.<CronAction>of(new CronAction.Stop(run.job()))
                    .filter(_ -> !run.isSuspended() && run.condition("Suspended").isEmpty());
        }
        if (!run.isSuspended() && run.outcome().hasUncountedSuccess(state.podsOf(run))) {
            return Optional.of(new CronAction.Complete(run.job()));
        }
        if (run.held() ? isHeldOnOldTemplate(state, run) : isStuckOnOldTemplate(state, run) && run.mayRetry()) {
            return Optional.of(new CronAction.Create(run.retry(state.cron()),
                    "Job " + run.name() + " was not running, and the spec has changed"));
        }
        return state.podsOf(run).stream().filter(PodFacts::keptAliveBySidecar).findFirst().filter(_ -> !run.held())
                .map(pod -> pod.completed()
                        ? new CronAction.Complete(run.job())
                        : new CronAction.Delete(pod.pod(), "its main container failed and a sidecar runs on"));
    }

    /** A restored Job does not recognise its restored pod, and starts another. */
    private static Optional<CronAction> removeRestoredPod(CronState state) {
        return state.pods().stream()
                .filter(pod -> Removal.isRestoredByVelero(pod) && pod.getMetadata().getOwnerReferences().isEmpty()
                        && !pod.isMarkedForDeletion()
                        && state.unfinished().stream()
                                .anyMatch(run -> pod.getMetadata().getName().startsWith(run.name() + "-")))
                .findFirst().map(pod -> new CronAction.Delete(pod, "its restored Job starts a pod of its own"));
    }

    /** A Job with an old digest is never admitted, because another run may have used the new digest already. */
    private static boolean isHeldOnOldTemplate(CronState state, Run run) {
        return state.started(run).map(entry -> !entry.cancelled() && (state.isOutdated(run) || state.hasOldImages(run)))
                .orElseGet(() -> !run.isOfBacklog() && state.hasOldImages(run));
    }

    private static boolean isStuckOnOldTemplate(CronState state, Run run) {
        List<PodFacts> pods = state.podsOf(run);
        String template = run.annotation(Marks.TEMPLATE);
        // A Job of an earlier version has no digest. It is left alone while its pod may just be starting.
        Duration timeout = template.isEmpty() ? CATCH_UP : STUCK;
        return (state.isOutdated(run) || state.hasOldImages(run))
                && state.now().isAfter(run.startedAt().plus(timeout))
                && !run.hasSucceededPod() && pods.stream().noneMatch(pod -> pod.running() || pod.exitedWithZero());
    }

    private static Optional<CronAction> recordResult(CronState state) {
        LastRun recorded = state.history().lastRun();
        Optional<Run> newest = state.runs().reversed().stream()
                .filter(run -> run.finished() && !run.stopped() && !run.deleting())
                .max(Comparator.comparing(run -> state.plausible(run.finishedAt().toString())))
                .filter(run -> !run.finishedAt().isBefore(state.plausible(recorded.time())))
                .filter(run -> !run.name().equals(recorded.job())
                        || !run.finishedAt().toString().equals(recorded.time())
                        || isCorrected(state, run, recorded));
        return newest.map(run -> {
            String error = CronHealth.failure(state, run);
            // Saved only together with a result: an outdated CRD drops the field, and a write of its own would be repeated for ever.
            RunHistory history = state.history().with(new LastRun(run.name(), run.finishedAt().toString(), error))
                    .withSucceeded(state.succeeded().format());
            boolean madeUpFor = error.isEmpty() && run.scheduledTime()
                    .map(time -> run.isBackfill() && time.toString().equals(history.schedule().missed())).orElse(true)
                    && run.startedAt().isAfter(Timestamps.orEpoch(history.schedule().missed()));
            return new CronAction.Save(
                    madeUpFor ? history.with(moved(history.schedule(), state.cursor(), "")) : history);
        });
    }

    /** A late report of a node, or an event, can change a result. The recorded cause stays if the attempts are no longer known. */
    private static boolean isCorrected(CronState state, Run run, LastRun recorded) {
        return (state.wasInterrupted(run) || !run.outcome().attempts().isEmpty())
                && !CronHealth.failure(state, run).equals(recorded.error());
    }

    /** A scheduled run may wait long for its group. It must not start after its deadline, or after the workload was suspended. */
    private static Optional<CronAction> giveUpWaiting(CronState state) {
        for (Run run : state.group().isEmpty() ? List.<Run>of() : state.unfinished()) {
            Instant time = run.scheduledTime().orElse(null);
            if (time == null || !run.held() || run.deleting() || run.isOfBacklog() || run.isRetry()) {
                continue;
            }
            Optional<String> late = state.pastDeadline(time);
            if (late.isPresent() && Timestamps.orEpoch(state.history().schedule().missed()).isBefore(time)) {
                return Optional.of(miss(state.history(), state.cursor(), List.of(time), late.get()));
            }
            if (late.isPresent() || CronState.isSuspended(state.cron())) {
                return Optional.of(new CronAction.Delete(run.job(),
                        late.orElse("the workload was suspended while the run waited")));
            }
        }
        return Optional.empty();
    }

    /** A Job of the backlog lets every other go first. */
    private static Optional<CronAction> admit(CronState state) {
        if ((state.policy() != ConcurrencyPolicy.Allow && state.busy()) || isAtRunLimit(state)) {
            return Optional.empty();
        }
        return CronState.waiting(state.cron(), state.runs()).stream().min(Comparator.comparing(Run::isBackfill))
                .map(run -> new CronAction.Admit(run.job()));
    }

    private static Optional<CronAction> start(CronState state) {
        List<Instant> due = state.due();
        if (due.isEmpty()) {
            return Optional.empty();
        }
        if (isAtRunLimit(state)) {
            // With catchUpPolicy All the times stay owed.
            return state.catchesUpAll()
                    ? Optional.empty()
                    : Optional.of(miss(state.history(), due.getLast(), due,
                            MAX_HOST_RUNS + " runs are still active; stop them, and set activeDeadlineSeconds"));
        }
        List<Instant> missed = due.stream().takeWhile(time -> whyMissed(state, time, due.getLast()).isPresent())
                .toList();
        if (!missed.isEmpty()) {
            return Optional.of(miss(state.history(), missed.getLast(), missed,
                    whyMissed(state, missed.getLast(), due.getLast()).orElseThrow()));
        }
        if (state.policy() == ConcurrencyPolicy.Allow || (!state.busy() && state.unfinished().isEmpty())) {
            return Optional.of(new CronAction.Create(Run.scheduled(state.cron(), due.getFirst()),
                    "scheduled for " + due.getFirst()));
        }
        return state.unfinished().stream()
                .filter(run -> state.policy() == ConcurrencyPolicy.Replace && !run.deleting() && !run.isOfBacklog()
                        && run.startedAt().isBefore(state.startOf(due.getLast())))
                .findFirst()
                .map(run -> new CronAction.Delete(run.job(), "the run of " + due.getLast() + " replaces it"));
    }

    private static boolean isAtRunLimit(CronState state) {
        return HostProgram.isIn(PodTemplates.of(state.cron()).orElseThrow().getSpec())
                && state.unfinished().stream().filter(run -> !run.held()).count() >= MAX_HOST_RUNS;
    }

    /** Gives up times, and leaves the schedule at {@code cursor}. */
    static CronAction miss(RunHistory history, Instant cursor, List<Instant> times, String why) {
        return new CronAction.Miss(history.with(moved(history.schedule(), cursor, times.getLast().toString())),
                "missed the scheduled time " + times.getLast() + (times.size() > 1 ? " and earlier ones" : "") + ": "
                        + why);
    }

    /** Only a deadline gives up the latest time. Earlier ones are given up so that no backlog builds. */
    private static Optional<String> whyMissed(CronState state, Instant time, Instant latest) {
        Optional<String> late = state.pastDeadline(time);
        if (late.isPresent() || time.equals(latest)) {
            return late;
        }
        Instant blockedSince = state.startOf(state.policy() == ConcurrencyPolicy.Replace ? latest : time);
        return state.unfinished().stream()
                .filter(run -> state.policy() != ConcurrencyPolicy.Allow && run.startedAt().isBefore(blockedSince))
                .findFirst().map(run -> "Job " + run.name() + " had not ended by the next time")
                .or(() -> Optional.of("it could not start before the next time")
                        .filter(_ -> state.now().isAfter(state.startOf(time).plus(CATCH_UP))));
    }

    private static Optional<CronAction> publish(CronState state) {
        CronJobStatus old = status(state.cron());
        List<Run> active = state.unfinished().stream()
                .filter(run -> !run.deleting() && !(run.isOfBacklog() && run.held()))
                .toList();
        String scheduled = later(state, old.getLastScheduleTime(), lastScheduled(state));
        String succeeded = later(state, old.getLastSuccessfulTime(), state.lastSuccess());
        boolean same = old.getActive().stream().map(ObjectReference::getUid).collect(Collectors.toSet())
                .equals(active.stream().map(Run::uid).collect(Collectors.toSet()))
                && Objects.equals(scheduled, old.getLastScheduleTime())
                && Objects.equals(succeeded, old.getLastSuccessfulTime());
        return same
                ? Optional.empty()
                : Optional.of(new CronAction.Publish(new CronJobStatus(
                        active.stream().map(run -> Events.reference(run.job())).toList(), scheduled, succeeded)));
    }

    private static Optional<CronAction> prune(CronState state, boolean succeeded, int limit) {
        return state.runs().reversed().stream()
                .filter(run -> run.finished() && run.succeeded() == succeeded && !run.deleting()).skip(limit)
                .findFirst().map(run -> new CronAction.Delete(run.job(), "it is past the history limit"));
    }

    /** The latest time for which the leader has created a Job. A premature Job counts only when its time has come. */
    private static Optional<Instant> lastScheduled(CronState state) {
        return state.runs().stream().filter(run -> !run.isBackfill() && !run.isFromResumedCronJob())
                .flatMap(run -> run.scheduledTime().filter(time -> !run.isPremature() || !time.isAfter(state.now()))
                        .stream())
                .max(Comparator.naturalOrder());
    }

    private static @Nullable String later(CronState state, @Nullable String known, Optional<Instant> time) {
        return time.map(exact -> exact.truncatedTo(ChronoUnit.SECONDS)).filter(state.plausible(known)::isBefore)
                .map(Instant::toString).orElse(known);
    }

    static Schedule moved(Schedule schedule, Instant cursor, String missed) {
        return new Schedule(schedule.expression(), schedule.timeZone(),
                cursor.truncatedTo(ChronoUnit.SECONDS).toString(), missed);
    }

    private static CronJobStatus status(CronJob cron) {
        return requireNonNullElseGet(cron.getStatus(), CronJobStatus::new);
    }
}

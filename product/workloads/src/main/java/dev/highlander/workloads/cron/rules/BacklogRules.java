package dev.highlander.workloads.cron.rules;

import static java.util.Objects.requireNonNull;

import dev.highlander.resources.custom.Backlog;
import dev.highlander.resources.custom.Backlog.Owed;
import dev.highlander.resources.custom.Backlog.Started;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.base.runs.Backlogs;
import dev.highlander.workloads.base.runs.TimeRange;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides the writes for the times in a cron job's {@link Backlog}, of backfills and of catching up alike. A time runs once by four writes, between
 * any two of which the leader may change, or an operator may cancel:
 *
 * <ol>
 * <li>When it could start, its Job is created suspended, from the present template.
 * <li>The record moves the time from owed to started, with the Job's name. A Job that does not get this far is deleted, and the time stays owed.
 * <li>{@link AdmitStep} admits the Job.
 * <li>The record gets the result. Only then may the Job be pruned.
 * </ol>
 */
final class BacklogRules {
    /** How many runs are active at once under {@code Allow} while missed times are caught up. */
    static final int MAX_PARALLEL_CATCH_UP = 10;

    private BacklogRules() {}

    /** Under {@code catchUpPolicy: All}, due times are owed if they queue up, or if an edit or a suspension would drop them. */
    static @Nullable CronAction catchUp(CronState state) {
        if (!state.policy().catchesUpAll()) {
            return null;
        }
        int due = state.due().size();
        if (due == 0 || (due == 1 && state.followsSchedule() && state.nextCatchUp() == null)) {
            return null;
        }
        TimeRange.Source source = state.recordedSource();
        Instant first = source.schedule().next(state.cursor()).orElseThrow();
        TimeRange range = new TimeRange(first, state.now().minus(state.delay()), source);
        List<Instant> times = range.times().limit(Backlogs.MAX_TIMES).toList();
        Backlog backlog = Backlogs.owe(state.backlog(), notInBacklog(state, times), source, true);
        RunHistory.Schedule schedule = state.history().schedule();
        return new CronAction.Save(
                state.history().with(backlog).with(ScheduledTimes.moved(schedule, times.getLast(), schedule.missed())));
    }

    /** Version 0.3.0 queued a backfill as suspended Jobs. Their times are recorded first, and then they are deleted. */
    static @Nullable CronAction takeOver(CronState state) {
        List<Run> queued = state.runs().stream().filter(Run::isQueuedByEarlierVersion).toList();
        if (queued.isEmpty()) {
            return null;
        }
        Set<Instant> times = new TreeSet<>();
        for (Run run : queued) {
            times.add(requireNonNull(run.scheduledTime()));
        }
        List<Instant> unrecorded = notInBacklog(state, times);
        if (unrecorded.isEmpty()) {
            return new CronAction.Delete(queued.getFirst().job(), "its run is queued in the backlog now");
        }
        return save(state, Backlogs.owe(state.backlog(), unrecorded, state.source(), false));
    }

    /** Brings the record and the unfinished Jobs of the backlog into agreement. */
    static @Nullable CronAction track(CronState state) {
        for (Run run : state.unfinished()) {
            if (!run.isOfBacklog() || run.deleting()) {
                continue;
            }
            Started entry = state.backlogEntry(run);
            if (entry == null) {
                return recordStart(state, run);
            }
            if (entry.cancelled() && run.waitsInBacklog()) {
                return new CronAction.Delete(run.job(), "its scheduled run was cancelled");
            }
        }
        return null;
    }

    /** Records how a started time has ended. */
    static @Nullable CronAction recordResult(CronState state) {
        for (Started entry : state.backlog().started()) {
            Run run = lastJob(state, entry);
            if (run == null) {
                return save(state, entry.cancelled()
                        ? Backlogs.drop(state.backlog(), entry)
                        : Backlogs.fail(state.backlog(), entry, entry.job(), "its run was deleted before it ended"));
            }
            if (run.finished()) {
                return recordEnd(state, entry, run);
            }
        }
        return null;
    }

    /** Creates the Job of the next time, or gives up those that are past their deadline. */
    static @Nullable CronAction start(CronState state) {
        Owed next = Backlogs.next(state.backlog()).orElse(null);
        // A clock that was ahead may have owed times that have yet to come.
        if (next == null || state.suspended() || (next.catchUp() && Instant.parse(next.first()).isAfter(state.now()))) {
            return null;
        }
        String tooLate = ScheduledTimes.pastDeadline(state, Instant.parse(next.first()));
        if (next.catchUp() && tooLate != null) {
            List<Instant> missed = TimeRange.of(next).times()
                    .takeWhile(time -> ScheduledTimes.pastDeadline(state, time) != null).toList();
            RunHistory history = state.history().with(Backlogs.miss(state.backlog(), next, missed));
            return ScheduledTimes.miss(history, state.cursor(), missed, tooLate);
        }
        return mayStart(state, next, state.unfinished()) ? create(state, next) : null;
    }

    /** The record's entry for a Job that has none. */
    static Started newEntry(CronState state, Run run) {
        return new Started(requireNonNull(run.scheduledTime()).toString(), run.firstJob(),
                state.cron().getSpec().getSchedule(), state.zone().getId(), false);
    }

    private static List<Instant> notInBacklog(CronState state, Collection<Instant> times) {
        return times.stream().filter(Backlogs.pending(state.backlog()).negate()).toList();
    }

    private static CronAction recordStart(CronState state, Run run) {
        if (!run.held() || run.isRetry()) {
            // An earlier version has started it, or the record was lost.
            return save(state, Backlogs.track(state.backlog(), newEntry(state, run)));
        }
        Owed next = Backlogs.next(state.backlog()).orElse(null);
        List<Run> others = new ArrayList<>(state.unfinished());
        others.remove(run);
        if (next != null && Instant.parse(next.first()).equals(run.scheduledTime()) && !state.suspended()
                && !state.isOutdated(run) && mayStart(state, next, others)) {
            return save(state, Backlogs.start(state.backlog(), next, run.name()));
        }
        return new CronAction.Delete(run.job(), "its scheduled run may not start now");
    }

    /** The entry's Job that no other repeats. One that is being deleted counts only if there is no other. */
    private static @Nullable Run lastJob(CronState state, Started entry) {
        Run last = null;
        for (Run run : state.runs()) {
            if (!run.isOfBacklog() || !run.firstJob().equals(entry.job()) || state.isRepeated(run)) {
                continue;
            }
            if (last == null || (last.deleting() && !run.deleting())) {
                last = run;
            }
        }
        return last;
    }

    private static CronAction recordEnd(CronState state, Started entry, Run run) {
        if (run.stopped()) {
            return save(state, Backlogs.drop(state.backlog(), entry));
        }
        String error = state.failure(run);
        if (!error.isEmpty()) {
            return save(state, Backlogs.fail(state.backlog(), entry, run.name(), error));
        }
        TimeRange.Source source = new TimeRange.Source(entry.expression(), ZoneId.of(entry.timeZone()));
        return new CronAction.Save(state.history().with(Backlogs.succeed(state.backlog(), entry))
                .withSucceeded(state.recordedSuccesses().plus(Instant.parse(entry.time()), source).format()));
    }

    /** Takes the first free name for the time's Job, or frees one. */
    private static @Nullable CronAction create(CronState state, Owed next) {
        Instant time = Instant.parse(next.first());
        List<String> usedNames = state.runs().stream().map(Run::firstJob).toList();
        for (int number = 0; number < Character.MAX_RADIX; number++) {
            Job job = RunJobs.owed(state.cron(), time, number, next.catchUp());
            if (!usedNames.contains(job.getMetadata().getName())) {
                return new CronAction.Create(job, (next.catchUp() ? "catches up on " : "backfills ") + time);
            }
        }
        for (Run run : state.runs()) {
            if (run.isOfBacklog() && run.finished() && !run.deleting() && time.equals(run.scheduledTime())) {
                return new CronAction.Delete(run.job(), "a new run for the same scheduled time needs its name");
            }
        }
        return null;
    }

    /** A due time and a Job that waits go first, and backfills run one at a time. */
    private static boolean mayStart(CronState state, Owed next, List<Run> active) {
        if (!state.due().isEmpty() || active.stream().anyMatch(run -> run.held() && !run.isBetweenAttempts())) {
            return false;
        }
        if (!state.policy().allowsOverlap()) {
            return active.isEmpty() && !state.busy();
        }
        return next.catchUp() ? active.size() < MAX_PARALLEL_CATCH_UP : active.stream().noneMatch(Run::isBackfill);
    }

    private static CronAction save(CronState state, Backlog backlog) {
        return new CronAction.Save(state.history().with(backlog));
    }
}

package dev.highlander.workloads.cron;

import dev.highlander.resources.ConcurrencyPolicy;
import dev.highlander.resources.custom.Backlog;
import dev.highlander.resources.custom.Backlog.Owed;
import dev.highlander.resources.custom.Backlog.Started;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.internal.backlog.Backlogs;
import dev.highlander.workloads.internal.backlog.TimeRange;
import java.time.Instant;
import java.time.ZoneId;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Decides the writes for the times in a cron job's {@link Backlog}, of backfills and of catching up alike. A time runs once by four writes, between
 * any two of which the leader may change, or an operator may cancel:
 *
 * <ol>
 * <li>When it could start, its Job is created suspended, from the present template.
 * <li>The record moves the time from owed to started, with the Job's name. A Job that does not get this far is deleted, and the time stays owed.
 * <li>{@link CronRules} admit the Job.
 * <li>The record gets the result. Only then may the Job be pruned.
 * </ol>
 */
final class BacklogRules {
    /** How many runs are active at once under {@code Allow} while missed times are caught up. */
    private static final int MAX_PARALLEL_CATCH_UP = 10;

    private BacklogRules() {}

    /** Under {@code catchUpPolicy: All}, due times are owed if they queue up, or if an edit or a suspension would drop them. */
    static Optional<CronAction> catchUp(CronState state) {
        if (!state.catchesUpAll()) {
            return Optional.empty();
        }
        int due = state.due().size();
        if (due == 0 || (due == 1 && state.followsSchedule() && state.nextCatchUp().isEmpty())) {
            return Optional.empty();
        }
        TimeRange.Source source = state.recordedSource();
        List<Instant> times = new TimeRange(source.schedule().next(state.cursor()).orElseThrow(),
                state.now().minus(state.delay()), source)
                .times().limit(Backlogs.MAX_TIMES).toList();
        RunHistory.Schedule schedule = state.history().schedule();
        return Optional.of(new CronAction.Save(state.history()
                .with(Backlogs.owe(state.backlog(),
                        times.stream().filter(Backlogs.pending(state.backlog()).negate()).toList(), source, true))
                .with(CronRules.moved(schedule, times.getLast(), schedule.missed()))));
    }

    /** Version 0.3.0 queued a backfill as suspended Jobs. Their times are recorded first, and then they are deleted. */
    static Optional<CronAction> takeOver(CronState state) {
        List<Run> queued = state.runs().stream().filter(Run::isQueuedByEarlierVersion).toList();
        if (queued.isEmpty()) {
            return Optional.empty();
        }
        List<Instant> times = queued.stream().flatMap(run -> run.scheduledTime().stream())
                .filter(Backlogs.pending(state.backlog()).negate()).distinct().sorted().toList();
        return Optional.of(times.isEmpty()
                ? new CronAction.Delete(queued.getFirst().job(), "its run is queued in the backlog now")
                : save(state, Backlogs.owe(state.backlog(), times, state.source(), false)));
    }

    /** Brings the record and the unfinished Jobs of the backlog into agreement. */
    static Optional<CronAction> track(CronState state) {
        return state.unfinished().stream().filter(run -> run.isOfBacklog() && !run.deleting())
                .flatMap(run -> track(state, run).stream()).findFirst();
    }

    /** Records how a started time has ended. */
    static Optional<CronAction> recordResult(CronState state) {
        return state.backlog().started().stream().flatMap(started -> result(state, started).stream()).findFirst();
    }

    /** Creates the Job of the next time, or gives up those that are past their deadline. */
    static Optional<CronAction> start(CronState state) {
        return Backlogs.next(state.backlog()).filter(_ -> !CronState.isSuspended(state.cron()))
                .flatMap(next -> miss(state, next).or(() -> create(state, next)));
    }

    /** The record's entry for a Job that has none. */
    static Started entry(CronState state, Run run) {
        return new Started(run.scheduledTime().orElseThrow().toString(), run.firstJob(),
                state.cron().getSpec().getSchedule(), state.zone().getId(), false);
    }

    private static Optional<CronAction> track(CronState state, Run run) {
        Optional<Started> started = state.started(run);
        if (started.isPresent()) {
            return started.filter(entry -> entry.cancelled() && run.held())
                    .map(_ -> new CronAction.Delete(run.job(), "its scheduled run was cancelled"));
        }
        if (!run.held() || run.isRetry()) {
            // An earlier version has started it, or the record was lost.
            return Optional.of(save(state, Backlogs.track(state.backlog(), entry(state, run))));
        }
        return Optional.of(Backlogs.next(state.backlog())
                .filter(next -> run.scheduledTime().equals(Optional.of(Instant.parse(next.first())))
                        && !CronState.isSuspended(state.cron()) && !state.isOutdated(run)
                        && mayStart(state, next, other -> !other.uid().equals(run.uid())))
                .map(next -> save(state, Backlogs.start(state.backlog(), next, run.name())))
                .orElseGet(() -> new CronAction.Delete(run.job(), "its scheduled run may not start now")));
    }

    private static Optional<CronAction> result(CronState state, Started started) {
        Optional<Run> last = state.runs().stream()
                .filter(run -> run.isOfBacklog() && run.firstJob().equals(started.job()) && !state.isRepeated(run))
                .min(Comparator.comparing(Run::deleting));
        if (last.isEmpty()) {
            return Optional.of(save(state, started.cancelled()
                    ? Backlogs.drop(state.backlog(), started)
                    : Backlogs.fail(state.backlog(), started, started.job(), "its Job was deleted before it ended")));
        }
        return last.filter(Run::finished).map(run -> {
            if (run.stopped()) {
                return save(state, Backlogs.drop(state.backlog(), started));
            }
            String error = CronHealth.failure(state, run);
            if (!error.isEmpty()) {
                return save(state, Backlogs.fail(state.backlog(), started, run.name(), error));
            }
            TimeRange.Source source = new TimeRange.Source(started.expression(), ZoneId.of(started.timeZone()));
            return new CronAction.Save(state.history().with(Backlogs.succeed(state.backlog(), started))
                    .withSucceeded(state.recordedSuccesses().plus(Instant.parse(started.time()), source).format()));
        });
    }

    private static Optional<CronAction> miss(CronState state, Owed next) {
        if (!next.catchUp() || state.pastDeadline(Instant.parse(next.first())).isEmpty()) {
            return Optional.empty();
        }
        List<Instant> missed = TimeRange.of(next).times().takeWhile(time -> state.pastDeadline(time).isPresent())
                .toList();
        return Optional.of(CronRules.miss(state.history().with(Backlogs.miss(state.backlog(), next, missed)),
                state.cursor(), missed, state.pastDeadline(missed.getLast()).orElseThrow()));
    }

    private static Optional<CronAction> create(CronState state, Owed next) {
        if (!mayStart(state, next, _ -> true)) {
            return Optional.empty();
        }
        Instant time = Instant.parse(next.first());
        Optional<CronAction> create = IntStream.range(0, Character.MAX_RADIX)
                .mapToObj(attempt -> new Run(Run.owed(state.cron(), time, attempt, next.catchUp())))
                .filter(fresh -> state.runs().stream().noneMatch(run -> run.firstJob().equals(fresh.name())))
                .findFirst().map(fresh -> new CronAction.Create(fresh.job(),
                        (next.catchUp() ? "catches up on " : "backfills ") + time));
        return create.or(() -> state.runs().stream()
                .filter(run -> run.isOfBacklog() && run.finished() && !run.deleting()
                        && run.scheduledTime().equals(Optional.of(time)))
                .findFirst()
                .map(run -> new CronAction.Delete(run.job(), "a new run for the same scheduled time needs its name")));
    }

    /** A due time and a Job that waits go first, and backfills run one at a time. */
    private static boolean mayStart(CronState state, Owed next, Predicate<Run> counted) {
        List<Run> active = state.unfinished().stream().filter(counted).toList();
        if (!state.due().isEmpty() || active.stream().anyMatch(Run::held)) {
            return false;
        }
        if (state.policy() != ConcurrencyPolicy.Allow) {
            return !state.busy();
        }
        return next.catchUp() ? active.size() < MAX_PARALLEL_CATCH_UP : active.stream().noneMatch(Run::isBackfill);
    }

    private static CronAction save(CronState state, Backlog backlog) {
        return new CronAction.Save(state.history().with(backlog));
    }
}

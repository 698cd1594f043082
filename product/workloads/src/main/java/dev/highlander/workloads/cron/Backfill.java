package dev.highlander.workloads.cron;

import dev.highlander.cron.internal.CrontabSyntax;
import dev.highlander.resources.custom.Backlog;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.Backlogs;
import dev.highlander.workloads.base.runs.RunPolicy;
import dev.highlander.workloads.base.runs.SucceededTimes;
import dev.highlander.workloads.base.runs.TimeRange;
import dev.highlander.workloads.cron.rules.CronState;
import dev.highlander.workloads.cron.rules.Run;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * What an operator's order makes of a cron job's backlog. Pure.
 *
 * @param message what has changed, to follow the workload's name
 */
public record Backfill(Backlog backlog, String message) {
    /** Keeps the record, which is written for each run, below 100 kB. */
    private static final int MAX_RANGES = 500;

    /**
     * Adds the scheduled times from {@code from} to {@code to}, both included.
     *
     * @param force whether times that have succeeded run again
     * @throws IllegalArgumentException if the range is unusable; the message completes a sentence about the workload
     */
    public static Backfill of(CronState state, Instant from, Instant to, boolean force) {
        Backlog backlog = state.history().backlog();
        TimeRange.Source source = new TimeRange.Source(state.cron().getSpec().getSchedule(), state.zone());
        List<Instant> times = times(source, from, to, state.now());
        Set<Instant> unfinished = state.unfinished().stream().flatMap(run -> run.summary().scheduledAt().stream())
                .collect(Collectors.toSet());
        Predicate<Instant> pending = Backlogs.pending(backlog).or(unfinished::contains);
        Set<Instant> failed = backlog.failures().stream().map(failure -> Instant.parse(failure.time()))
                .collect(Collectors.toSet());
        SucceededTimes succeeded = state.succeeded();
        // The scheduler has yet to run or miss the times after its cursor.
        Instant cursor = Timestamps.parse(state.history().schedule().cursor())
                .filter(_ -> !state.history().schedule().expression().isEmpty()).orElse(state.now());
        List<Instant> open = times.stream().filter(time -> !time.isAfter(cursor) && !pending.test(time)
                && (force || failed.contains(time) || !succeeded.contains(time))).toList();
        Backlog next = Backlogs.owe(backlog, open, source, false);
        if (next.owed().size() > Math.max(MAX_RANGES, backlog.owed().size())) {
            throw new IllegalArgumentException(
                    "would have a backlog of " + next.owed().size() + " separate ranges of times, and "
                            + MAX_RANGES + " is the limit; give a shorter range, or wait for those that are queued");
        }
        return new Backfill(next, "queued " + open.size() + " of " + times.size() + " scheduled times"
                + (open.size() == times.size() ? "" : "; the others are already queued, active or successful")
                + (RunPolicy.isSuspended(state.cron()) ? "; none starts until it is resumed" : ""));
    }

    /**
     * Drops the times that wait. With none waiting or started, it dismisses the failed ones.
     *
     * @throws IllegalArgumentException as {@link #of}
     */
    public static Backfill cancel(CronState state) {
        // The leader would add their times after the cancellation.
        if (state.runs().stream().anyMatch(Run::isQueuedByEarlierVersion)) {
            throw new IllegalArgumentException("has waiting Jobs of version 0.3.0;"
                    + " repeat this when a controller of this version leads and has taken them over");
        }
        Backlog backlog = state.history().backlog();
        if (Backlogs.isIdle(backlog)) {
            return new Backfill(Backlog.EMPTY, "no runs are queued"
                    + (backlog.failures().isEmpty()
                            ? ""
                            : "; dismissed " + times(backlog.failures().size()) + " that failed"));
        }
        return new Backfill(Backlogs.cancel(backlog), "cancelled " + times(Backlogs.waiting(backlog))
                + (backlog.started().isEmpty() ? "" : "; a run that has started may finish"));
    }

    private static String times(int count) {
        return count + (count == 1 ? " scheduled time" : " scheduled times");
    }

    private static List<Instant> times(TimeRange.Source source, Instant from, Instant to, Instant now) {
        if (CrontabSyntax.forUsers(source.expression()).equals(CrontabSyntax.MANUAL)) {
            throw new IllegalArgumentException(
                    "runs on demand, so it has no scheduled times to backfill; start a run without a time");
        }
        if (to.isBefore(from) || to.isAfter(now)) {
            throw new IllegalArgumentException(
                    "cannot be backfilled up to " + to + "; expected a time from " + from + " up to now");
        }
        if (source.interval().isPresent()) {
            throw new IllegalArgumentException("has the schedule `" + source.expression()
                    + "`, which has no fixed times to backfill; use a cron expression");
        }
        Optional<Instant> first = source.schedule().next(from.minusNanos(1));
        List<Instant> times = first
                .map(time -> new TimeRange(time, to, source).times().limit(Backlogs.MAX_TIMES).toList())
                .orElse(List.of());
        if (times.isEmpty()) {
            throw new IllegalArgumentException("has no scheduled time "
                    + (from.equals(to) ? "at " + from : "from " + from + " to " + to) + "; its schedule is `"
                    + source.expression() + "`"
                    + first.map(next -> ", and the next time after that is " + next).orElse(""));
        }
        if (times.size() == Backlogs.MAX_TIMES) {
            throw new IllegalArgumentException("has " + Backlogs.MAX_TIMES + " or more scheduled times from " + from
                    + " to " + to + "; give a shorter range");
        }
        return times;
    }
}

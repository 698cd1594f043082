package dev.highlander.workloads.base.runs;

import dev.highlander.resources.custom.Backlog;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.workloads.base.objects.Timestamps;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;

/**
 * The times of a cron job that may have started among changes that the database has lost. Pure.
 *
 * @param history the job's record, in which they are missed
 */
public record LostTimes(RunHistory history, List<TimeRange> ranges) {

    /** Gives up the backlog, and the scheduled times up to {@code until}. */
    public static LostTimes of(RunHistory history, Instant until, ZoneId defaultZone) {
        List<TimeRange> ranges = new ArrayList<>();
        Backlog backlog = history.backlog();
        for (Backlog.Owed owed : history.backlog().owed()) {
            TimeRange range = TimeRange.of(owed);
            ranges.add(range);
            backlog = Backlogs.miss(backlog, owed, range.times().toList());
        }
        RunHistory.Schedule schedule = history.schedule();
        if (!schedule.expression().isEmpty()) {
            TimeRange.Source source = new TimeRange.Source(schedule.expression(),
                    schedule.timeZone().isEmpty() ? defaultZone : ZoneId.of(schedule.timeZone()));
            Instant cursor = Timestamps.parse(schedule.cursor()).orElse(until);
            List<Instant> latest = source.schedule().recent(cursor, until);
            if (!latest.isEmpty()) {
                ranges.add(new TimeRange(source.schedule().next(cursor).orElseThrow(), latest.getLast(), source));
                String last = latest.getLast().toString();
                schedule = new RunHistory.Schedule(schedule.expression(), schedule.timeZone(), last, last);
            }
        }
        return new LostTimes(history.with(backlog).with(schedule), List.copyOf(ranges));
    }
}

package dev.highlander.workloads.base.runs;

import dev.highlander.cron.internal.CrontabSyntax;
import dev.highlander.resources.CronJobSpec;
import dev.highlander.resources.custom.RunHistory;
import java.time.Instant;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.Optional;

/**
 * The schedule of a cron job that has no record yet. Pure.
 *
 * <p>A removal deletes the record. So if a new leader's older file still has the job, the leader before it may have
 * run any time since that file was read. Those times are given up.
 *
 * @param possiblyMissed the times that are given up
 */
public record FirstSchedule(RunHistory.Schedule schedule, Optional<TimeRange> possiblyMissed) {

    /** Every time after {@code declaredAt} is due, except those up to {@code unknownUntil}. */
    public static FirstSchedule of(CronJobSpec spec, Instant declaredAt, Instant unknownUntil, ZoneId defaultZone) {
        RunHistory.Schedule schedule = new RunHistory.Schedule(
                spec.template().suspend() ? "" : CrontabSyntax.forKubernetes(spec.schedule()),
                spec.timeZone().orElse(""), declaredAt.truncatedTo(ChronoUnit.SECONDS).toString(), "");
        if (!unknownUntil.isAfter(declaredAt)) {
            return new FirstSchedule(schedule, Optional.empty());
        }
        LostTimes lost = LostTimes.of(RunHistory.EMPTY.with(schedule), unknownUntil, defaultZone);
        return new FirstSchedule(lost.history().schedule(), lost.ranges().stream().findFirst());
    }
}

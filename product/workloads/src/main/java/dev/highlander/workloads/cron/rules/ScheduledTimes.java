package dev.highlander.workloads.cron.rules;

import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunHistory.Schedule;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** When a scheduled time is late or missed, and how the record says so. Several steps share this. */
final class ScheduledTimes {
    /** A run that starts within this time counts as punctual. */
    static final Duration ON_TIME = Duration.ofSeconds(30);
    /** How late a time is still run although a later one has come. Longer than a change of leaders takes. */
    static final Duration CATCH_UP = Duration.ofMinutes(2);
    /** Why a time that was due before a suspension is missed. */
    static final String SUSPENDED = "the workload was suspended before the run could start";

    private ScheduledTimes() {}

    /** Why {@code startingDeadlineSeconds} forbids a time to start; null if it does not. */
    static @Nullable String pastDeadline(CronState state, Instant time) {
        Long seconds = state.policy().startingDeadlineSeconds();
        if (seconds == null || !state.isLate(time, Duration.ofSeconds(seconds))) {
            return null;
        }
        return "it could not start within startingDeadlineSeconds (" + seconds + ")";
    }

    /** Why a time that is not the latest may no longer start; null if it still may. */
    static @Nullable String pastCatchUp(CronState state, Instant time) {
        return state.isLate(time, CATCH_UP) ? "it could not start before the next time" : null;
    }

    /** The latest time for which the leader has created a Job. One that is premature or admitted counts only when its time has come. */
    static @Nullable Instant lastWithJob(CronState state) {
        Instant last = null;
        for (Run run : state.runs()) {
            Instant time = run.scheduledTime();
            if (time == null || run.isBackfill() || run.isFromResumedCronJob()
                    || ((run.isPremature() || !run.held()) && time.isAfter(state.now()))) {
                continue;
            }
            if (last == null || time.isAfter(last)) {
                last = time;
            }
        }
        return last;
    }

    /** Gives up times, and leaves the schedule at {@code cursor}. */
    static CronAction miss(RunHistory history, Instant cursor, List<Instant> times, String why) {
        String which = times.getLast() + (times.size() > 1 ? " and earlier ones" : "");
        return new CronAction.Miss(history.with(moved(history.schedule(), cursor, times.getLast().toString())),
                "missed the scheduled time " + which + ": " + why);
    }

    static Schedule moved(Schedule schedule, Instant cursor, String missed) {
        return new Schedule(schedule.expression(), schedule.timeZone(),
                cursor.truncatedTo(ChronoUnit.SECONDS).toString(), missed);
    }
}

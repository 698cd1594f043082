package dev.highlander.workloads.cron.rules;

import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunHistory.Schedule;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.Backlogs;
import dev.highlander.workloads.base.runs.SucceededTimes;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Step 1: records which scheduled times have a Job or are owed, and which schedule applies from now on. */
final class RecordScheduleStep {
    private RecordScheduleStep() {}

    static @Nullable CronAction next(CronState state) {
        return Rule.first(state,
                // These three need the recorded schedule, which followSchedule replaces after an edit.
                RecordScheduleStep::migrateSucceeded,
                RecordScheduleStep::advanceCursor,
                BacklogRules::catchUp,
                RecordScheduleStep::followSchedule,
                BacklogRules::takeOver);
    }

    /** Adds the schedule to the ranges of version 0.3.0. */
    private static @Nullable CronAction migrateSucceeded(CronState state) {
        if (!SucceededTimes.lacksSchedule(state.history().succeeded())) {
            return null;
        }
        return new CronAction.Save(state.history().withSucceeded(state.recordedSuccesses().format()));
    }

    /** Moves the cursor to the newest Job's time. A punctual run also clears the last missed time. */
    private static @Nullable CronAction advanceCursor(CronState state) {
        Schedule schedule = state.history().schedule();
        Instant time = ScheduledTimes.lastWithJob(state);
        if (time == null || schedule.cursor().isEmpty() || !state.cursor().isBefore(time)) {
            return null;
        }
        boolean punctual = state.now().isBefore(state.startOf(time).plus(ScheduledTimes.ON_TIME));
        return new CronAction.Save(
                state.history().with(ScheduledTimes.moved(schedule, time, punctual ? "" : schedule.missed())));
    }

    /** Records an edit, a suspension or a resumption. A due time that it drops is reported as missed. */
    private static @Nullable CronAction followSchedule(CronState state) {
        if (state.followsSchedule()) {
            return null;
        }
        if (isResumedFarAhead(state)) {
            return new CronAction.Save(state.history().with(Backlogs.upTo(state.backlog(), state.now()))
                    .with(ScheduledTimes.moved(state.wantedSchedule(), state.now(), "")));
        }
        Instant cursor = state.history().schedule().cursor().isEmpty() ? firstCursor(state) : cursorAfterEdit(state);
        RunHistory edited = state.history().with(ScheduledTimes.moved(state.wantedSchedule(), cursor, ""));
        List<Instant> dropped = state.due().stream().filter(time -> !time.isAfter(cursor)).toList();
        if (dropped.isEmpty()) {
            return new CronAction.Save(edited);
        }
        String why = state.suspended() ? ScheduledTimes.SUSPENDED : "the schedule changed before the run could start";
        return ScheduledTimes.miss(edited, cursor, dropped, why);
    }

    /** Only this takes a cursor back. It is the way out after a clock that was far ahead, and the status says that times may then run again. */
    private static boolean isResumedFarAhead(CronState state) {
        return state.history().schedule().expression().isEmpty()
                && state.cursor().isAfter(state.now().plus(CronRules.LONGEST_CLOCK_WAIT)) && !state.suspended();
    }

    /** Continues where Kubernetes, or a record that was lost, left off. */
    private static Instant firstCursor(CronState state) {
        Instant created = Timestamps.parse(state.cron().getMetadata().getCreationTimestamp()).orElse(state.now());
        return Timestamps.parse(state.status().getLastScheduleTime()).orElse(created);
    }

    /** An edited or resumed schedule counts from now. A pending time that both schedules share stays due. */
    private static Instant cursorAfterEdit(CronState state) {
        Instant cursor = state.now().isAfter(state.cursor()) ? state.now() : state.cursor();
        List<Instant> pendingBefore = state.pending(state.history().schedule(), state.now());
        for (Instant time : state.pending(state.wantedSchedule(), state.now()).reversed()) {
            if (!pendingBefore.contains(time)) {
                break;
            }
            cursor = time.minusSeconds(1);
        }
        return cursor;
    }
}

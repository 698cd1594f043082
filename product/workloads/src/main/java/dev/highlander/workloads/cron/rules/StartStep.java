package dev.highlander.workloads.cron.rules;

import dev.highlander.workloads.base.runs.DisplayNames;
import dev.highlander.workloads.base.runs.RunPolicy;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Step 6: creates the suspended Job of a due time, or gives the time up. The backlog goes after the schedule. */
final class StartStep {
    private StartStep() {}

    static @Nullable CronAction next(CronState state) {
        return Rule.first(state, StartStep::startDueTime, BacklogRules::start);
    }

    private static @Nullable CronAction startDueTime(CronState state) {
        List<Instant> due = state.due();
        if (due.isEmpty()) {
            return null;
        }
        RunPolicy policy = state.policy();
        String limit = RunLimits.reached(state);
        if (limit != null) {
            if (policy.catchesUpAll()) {
                return null; // The times stay owed.
            }
            return ScheduledTimes.miss(state.history(), due.getLast(), due, limit);
        }
        CronAction miss = missLateTimes(state, due);
        if (miss != null) {
            return miss;
        }
        if (policy.allowsOverlap() || (!state.busy() && state.unfinished().isEmpty())) {
            Instant time = due.getFirst();
            return new CronAction.Create(RunJobs.scheduled(state.cron(), time), "scheduled for " + time);
        }
        return policy.replacesActiveRun() ? deleteActiveRun(state, due.getLast()) : null;
    }

    private static @Nullable CronAction missLateTimes(CronState state, List<Instant> due) {
        List<Instant> missed = new ArrayList<>();
        String lastCause = null;
        for (Instant time : due) {
            String cause = whyMissed(state, time, due.getLast());
            if (cause == null) {
                break;
            }
            missed.add(time);
            lastCause = cause;
        }
        return lastCause == null ? null : ScheduledTimes.miss(state.history(), missed.getLast(), missed, lastCause);
    }

    /** Only a deadline gives up the latest time. Earlier ones are given up so that no backlog builds. */
    private static @Nullable String whyMissed(CronState state, Instant time, Instant latest) {
        String tooLate = ScheduledTimes.pastDeadline(state, time);
        if (tooLate != null || time.equals(latest)) {
            return tooLate;
        }
        if (!state.policy().allowsOverlap()) {
            Instant blockedSince = state.startOf(state.policy().replacesActiveRun() ? latest : time);
            for (Run run : state.unfinished()) {
                if (run.startedAt().isBefore(blockedSince)) {
                    return DisplayNames.of(run.job()) + " had not ended by the next time";
                }
            }
        }
        return ScheduledTimes.pastCatchUp(state, time);
    }

    private static @Nullable CronAction deleteActiveRun(CronState state, Instant due) {
        for (Run run : state.unfinished()) {
            if (!run.deleting() && !run.isOfBacklog() && run.startedAt().isBefore(state.startOf(due))) {
                return new CronAction.Delete(run.job(), "the run of " + due + " replaces it");
            }
        }
        return null;
    }
}

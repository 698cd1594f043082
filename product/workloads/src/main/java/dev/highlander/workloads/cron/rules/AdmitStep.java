package dev.highlander.workloads.cron.rules;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Step 4: lets a suspended Job start. Every Job passes here, so this step alone keeps runs from overlapping. */
final class AdmitStep {
    private AdmitStep() {}

    static @Nullable CronAction next(CronState state) {
        return Rule.first(state, AdmitStep::giveUpWaiting, AdmitStep::admit);
    }

    /** A scheduled run may wait long for its group. It must not start after its deadline or a suspension. */
    private static @Nullable CronAction giveUpWaiting(CronState state) {
        if (state.policy().group().isEmpty()) {
            return null;
        }
        for (Run run : state.unfinished()) {
            Instant time = run.scheduledTime();
            if (time == null || !run.held() || run.deleting() || run.isOfBacklog() || run.isRetry()) {
                continue;
            }
            String missed = state.suspended() ? ScheduledTimes.SUSPENDED : ScheduledTimes.pastDeadline(state, time);
            if (missed != null) {
                return state.lastMissed().isBefore(time)
                        ? ScheduledTimes.miss(state.history(), state.cursor(), List.of(time), missed)
                        : new CronAction.Delete(run.job(), missed);
            }
        }
        return null;
    }

    /** The oldest run is next, but a backfill lets every other go first. */
    private static @Nullable CronAction admit(CronState state) {
        List<Run> waiting = candidates(state);
        if (waiting.isEmpty() || (!state.policy().allowsOverlap() && state.busy())
                || RunLimits.reached(state) != null) {
            return null;
        }
        Run next = Collections.min(waiting, Comparator.comparing(Run::isBackfill).thenComparing(Run::runStartedAt));
        return new CronAction.Admit(RetryDelayRules.withRemainingTime(state, next));
    }

    /** The Jobs whose turn it may be. A run that is between two attempts is still active, so others wait for it. */
    private static List<Run> candidates(CronState state) {
        List<Run> waiting = new ArrayList<>(CronState.waiting(state.cron(), state.runs()));
        if (!state.policy().allowsOverlap() && waiting.stream().anyMatch(Run::isBetweenAttempts)) {
            waiting.removeIf(run -> !run.isBetweenAttempts());
        }
        waiting.removeIf(run -> state.now().isBefore(RetryDelayRules.admissionTime(state, run)));
        return waiting;
    }
}

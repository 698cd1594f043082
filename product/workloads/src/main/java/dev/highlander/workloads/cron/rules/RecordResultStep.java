package dev.highlander.workloads.cron.rules;

import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunHistory.LastRun;
import dev.highlander.workloads.base.objects.Timestamps;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Step 3: writes the results of finished runs to the workload's record, where they outlive their Jobs. */
final class RecordResultStep {
    private RecordResultStep() {}

    static @Nullable CronAction next(CronState state) {
        return Rule.first(state, BacklogRules::recordResult, RecordResultStep::recordLastRun);
    }

    /** The last run as the record has it, or a later failure that no leader has recorded yet. */
    static LastRun lastRunOrNewFailure(CronState state) {
        Run run = lastFinished(state);
        if (run == null || isRecorded(state, run) || state.hasSucceeded(run) || state.needsNextJob(run)
                || state.isRepeated(run) || run.isOfBacklog()) {
            return state.history().lastRun();
        }
        return new LastRun(run.name(), run.finishedAt().toString(), state.failure(run));
    }

    private static @Nullable CronAction recordLastRun(CronState state) {
        Run run = lastFinished(state);
        if (run == null || isRecorded(state, run)) {
            return null;
        }
        String error = state.failure(run);
        // The successes are saved only with a result: an outdated CRD drops them, so a write of their own would loop.
        RunHistory history = state.history().with(new LastRun(run.name(), run.finishedAt().toString(), error))
                .withSucceeded(state.succeeded().format());
        if (error.isEmpty() && makesUpFor(run, history.schedule().missed())) {
            history = history.with(ScheduledTimes.moved(history.schedule(), state.cursor(), ""));
        }
        return new CronAction.Save(history);
    }

    private static @Nullable Run lastFinished(CronState state) {
        Run last = null;
        for (Run run : state.runs()) {
            if (!run.finished() || run.stopped() || run.deleting()) {
                continue;
            }
            if (last == null || !state.plausibleEnd(run).isBefore(state.plausibleEnd(last))) {
                last = run;
            }
        }
        return last;
    }

    /** Whether the record has this run's result, or a later one. */
    private static boolean isRecorded(CronState state, Run run) {
        LastRun recorded = state.history().lastRun();
        if (run.finishedAt().isBefore(state.plausible(recorded.time()))) {
            return true;
        }
        if (!run.name().equals(recorded.job()) || !run.finishedAt().toString().equals(recorded.time())) {
            return false;
        }
        // A node's late report or an event can change a result. The recorded cause stays if the attempts are unknown.
        boolean causeIsKnown = state.wasInterrupted(run) || !run.outcome().attempts().isEmpty();
        return !causeIsKnown || state.failure(run).equals(recorded.error());
    }

    /** A later manual run makes up for a missed time, and so does a backfill of that time. */
    private static boolean makesUpFor(Run run, String missed) {
        if (!run.startedAt().isAfter(Timestamps.orEpoch(missed))) {
            return false;
        }
        Instant time = run.scheduledTime();
        return time == null || (run.isBackfill() && time.toString().equals(missed));
    }
}

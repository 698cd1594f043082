package dev.highlander.workloads.cron.rules;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.objects.Timestamps;
import dev.highlander.workloads.base.runs.DisplayNames;
import dev.highlander.workloads.base.runs.PodFacts;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * A cron job's runs as people see them. The rules count a run from its admission, and that time identifies it in the
 * history. For people it begins with its program, and until then it waits. Pure.
 */
public final class ShownRuns {
    private ShownRuns() {}

    /** A run of the history or of a present Job. {@code state} is that of its cron job, if it has one. */
    public static RecordedRun of(RecordedRun run, Optional<CronState> state) {
        RecordedRun shown = new RecordedRun(run.name(), run.scheduledAt(), programStart(run), run.finishedAt(),
                run.result(), run.message(), run.attemptCount(), run.attempts(), run.parameters(), run.startedBy(),
                run.stoppedBy());
        if (run.result().hasEnded() || state.isEmpty()) {
            return shown;
        }
        for (Run job : state.get().unfinished().reversed()) {
            if (job.runName().equals(run.name())) {
                return active(shown, job, state.get());
            }
        }
        return shown;
    }

    /** {@code Waiting} or {@code Stopping} if all active runs do that, and otherwise empty. */
    public static String activity(CronState state) {
        List<Run> active = state.active();
        if (active.isEmpty()) {
            return "";
        }
        if (active.stream().allMatch(Run::isStopRequested)) {
            return "Stopping";
        }
        return active.stream().allMatch(run -> run.recorded().attemptCount() == 0) ? "Waiting" : "";
    }

    /** How long a run that has ended took from its program's first start, including retries. */
    public static Duration duration(RecordedRun run) {
        return Duration.between(Timestamps.orEpoch(programStart(run)), Timestamps.orEpoch(run.finishedAt()));
    }

    /**
     * The exit that explains a cron job's state: that of an active run which is retried, or else of the last run, unless it
     * has succeeded or never started. A stopped run does not count, as it leaves the job's health alone.
     *
     * @param saved the last exit whose output the workload's record has
     */
    public static RunHistory.Exit lastExit(List<RecordedRun> runs, RunHistory.Exit saved) {
        RecordedRun deciding = null;
        for (RecordedRun run : runs) {
            boolean counts = run.result().hasEnded() ? run.result() != RunResult.Stopped : hasFailedAttempt(run);
            if (counts && (deciding == null || !end(run).isBefore(end(deciding)))) {
                deciding = run;
            }
        }
        if (deciding == null || deciding.result() == RunResult.Succeeded || !hasFailedAttempt(deciding)) {
            return RunHistory.Exit.EMPTY;
        }
        Attempt last = deciding.attempts().getLast();
        String output = last.output().isEmpty() && last.id().equals(saved.id()) ? saved.log() : last.output();
        return new RunHistory.Exit(last.id(), last.pod(), last.exitCode(), last.finishedAt(), output, last.message());
    }

    private static boolean hasFailedAttempt(RecordedRun run) {
        return !run.attempts().isEmpty() && run.attempts().getLast().result().isFailure();
    }

    private static Instant end(RecordedRun run) {
        return Timestamps.parse(run.finishedAt()).orElse(Instant.MAX);
    }

    /** An attempt's start has whole seconds, so the admission is more exact if it lies in the same second. */
    private static String programStart(RecordedRun run) {
        if (run.attempts().isEmpty() || run.attempts().size() < run.attemptCount()) {
            return run.startedAt();
        }
        String first = run.attempts().getFirst().startedAt();
        Instant start = Timestamps.orEpoch(first);
        return start.isAfter(Timestamps.orEpoch(run.startedAt())) && !start.isAfter(end(run)) ? first : run.startedAt();
    }

    private static RecordedRun active(RecordedRun run, Run job, CronState state) {
        if (run.attemptCount() == 0) {
            return run.with(RunResult.Waiting, waitsFor(job, state), "");
        }
        return job.isStopRequested() && run.message().isEmpty()
                ? run.with(run.result(), "it is stopping, and is killed at the end of its grace period", "")
                : run;
    }

    private static String waitsFor(Run run, CronState state) {
        if (run.held()) {
            for (Run other : state.active()) {
                if (!other.held()) {
                    return "it waits for run " + other.runName() + " to end";
                }
            }
            return state.group().map(group -> "it waits for its turn in the group " + group).orElse("");
        }
        for (PodFacts pod : state.podsOf(run)) {
            if (!pod.lastError().isEmpty()) {
                return pod.lastError();
            }
            String node = pod.pod().getSpec().getNodeName();
            if (node != null && !pod.ended()) {
                return "it waits for " + DisplayNames.machine(pod.pod()) + " " + node + " to start it";
            }
        }
        return "";
    }
}

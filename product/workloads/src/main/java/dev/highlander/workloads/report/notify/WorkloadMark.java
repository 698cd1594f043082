package dev.highlander.workloads.report.notify;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.workloads.base.objects.Timestamps;
import java.util.List;

/**
 * What has been reported of one workload.
 *
 * @param open the problems from which it has not recovered, oldest first
 * @param reported when the last problem or reminder was queued
 * @param healthSince 0 where no rule needs it, so that most workloads need no mark
 * @param crashes the times of its last failed attempts
 * @param recovered when a cron job last recovered from a failed run; 0 if a run has failed since
 * @param flapped when a flapping cron job last failed; 0 if it is not flapping
 */
record WorkloadMark(List<Notice> open, long reported, Observation.Health health, long healthSince, RunCursor runs,
        long missed, long failover, List<Long> crashes, long recovered, long flapped,
        @JsonSetter(nulls = Nulls.AS_EMPTY) OutputThrottle output) {
    static final WorkloadMark NONE = new WorkloadMark(List.of(), 0, Observation.Health.HEALTHY, 0,
            new RunCursor(0, List.of()), 0, 0, List.of(), 0, 0, OutputThrottle.NONE);

    /** The mark of something that is reported once, and has no end. */
    static WorkloadMark ofEventAt(long time) {
        return new WorkloadMark(List.of(), time, NONE.health, 0, NONE.runs, 0, 0, List.of(), 0, 0, NONE.output);
    }

    /** Runs can end in any order. Those that started before {@code start} are handled, and of the others those in {@code ended}. */
    record RunCursor(long start, List<String> ended) {
        boolean isNew(RecordedRun run) {
            return run.result().hasEnded() && startOf(run) >= start && !ended.contains(id(run));
        }

        RunCursor after(List<RecordedRun> runs) {
            if (runs.stream().noneMatch(this::isNew)) {
                return this;
            }
            long next = Math.max(start,
                    startOf(runs.stream().filter(run -> !run.result().hasEnded()).findFirst().orElse(runs.getLast())));
            return new RunCursor(next, runs.stream().filter(run -> run.result().hasEnded() && startOf(run) >= next)
                    .map(RunCursor::id).toList());
        }

        private static String id(RecordedRun run) {
            return run.name() + "@" + startOf(run);
        }

        private static long startOf(RecordedRun run) {
            return Timestamps.orEpoch(run.startedAt()).getEpochSecond();
        }
    }
}

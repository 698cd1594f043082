package dev.highlander.workloads.report.notify;

import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.RecordedRun;
import java.util.List;
import java.util.function.Supplier;

/**
 * What the cluster shows of one workload.
 *
 * @param cause why it is not healthy
 * @param runs oldest first; empty if they have not changed
 * @param server where its pods are; empty if it has none, or they are on several
 */
record Observation(String workload, Health health, String cause, List<RecordedRun> runs, Missed missed, Crashes crashes,
        GuardStatus guard, boolean notifyOnOutput, String server) {
    enum Health {
        HEALTHY, COMPLETED, SUSPENDED, UNHEALTHY, WAITING_FOR_GROUP, FAILOVER_BLOCKED, GAVE_UP, RUN_STUCK
    }

    /**
     * The last scheduled time that was missed. It is {@code current} until a run starts on time.
     *
     * @param activeRun a run that had not ended at that time; empty if there is none
     * @param backfill if an earlier leader may have run the times after all, the command that runs them; else empty
     */
    record Missed(long time, boolean current, String activeRun, String backfill) {
        static final Missed NONE = new Missed(0, false, "", "");
    }

    /**
     * The failed attempts of a workload that is no cron job.
     *
     * @param times of those that its pods or its record still show
     * @param inRow how many pods of a process have failed in a row
     * @param output of the last one; may wait for its node
     */
    record Crashes(List<Long> times, int inRow, String cause, Supplier<String> output) {
        static final Crashes NONE = new Crashes(List.of(), 0, "", () -> "");
    }
}

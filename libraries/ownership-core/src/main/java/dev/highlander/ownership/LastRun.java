package dev.highlander.ownership;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The latest run of a scheduled task, in whichever process, as the store has recorded it.
 *
 * @param scheduledTime the time that the run is for
 * @param epoch the run's fencing token; {@link Epoch#NONE} if version 0.2.0 started it
 * @param status whether and how it ended
 * @param holder the name of the process that is running it; null unless the status is {@link Status#RUNNING}
 */
public record LastRun(Instant scheduledTime, Epoch epoch, Status status, @Nullable String holder) {
    /** The state of a run. */
    public enum Status {
        /** It holds the lease. After a crash, this lasts until the lease expires. */
        RUNNING,
        /** The task returned. */
        SUCCEEDED,
        /** The task threw an exception, or was given up. */
        FAILED,
        /** Its process crashed, it lost the lease or its database, or it was interrupted. */
        ABANDONED,
        /** It was started by version 0.2.0, which records no result. */
        UNKNOWN
    }
}

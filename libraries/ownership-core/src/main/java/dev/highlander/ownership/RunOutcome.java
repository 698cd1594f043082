package dev.highlander.ownership;

/** What {@link LeaseManager#runOnce} did with a scheduled time. */
public enum RunOutcome {
    /** This call ran the task. */
    RAN,
    /** Skipped: a run for this time has been started before, here or elsewhere. */
    ALREADY_STARTED,
    /** Skipped: a run for a later time has been started. If this persists, some process's clock is or was ahead. */
    OUTDATED,
    /** Skipped: the lease is held by a run for an earlier time that has not ended, or as a plain lock. */
    BUSY,
    /**
     * Skipped, and recorded as failed: too many runs for this time have crashed or hung. Only from
     * {@link LeaseManager#runAtLeastOnce}.
     */
    GAVE_UP
}

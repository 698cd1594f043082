package dev.highlander.resources.custom;

/** The state or outcome of an attempt, or of a cron job's run. */
public enum RunResult {
    /** The run waits for an earlier one to end. */
    Waiting,
    /** It has no outcome yet. */
    Running,
    /** The program exited with 0 by itself. */
    Succeeded,
    /** The program failed, or could not start. */
    Failed,
    /** It was ended at its deadline. */
    TimedOut,
    /** It was ended from outside, as by an eviction, a shutdown or a lost node. */
    Interrupted,
    /** An operator stopped it. */
    Stopped;

    /** Returns whether this is a final result. */
    public boolean hasEnded() {
        return this != Waiting && this != Running;
    }

    /** Returns whether the work was not done, although nobody asked for it to stop. */
    public boolean isFailure() {
        return this == Failed || this == TimedOut || this == Interrupted;
    }
}

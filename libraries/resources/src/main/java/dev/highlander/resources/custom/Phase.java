package dev.highlander.resources.custom;

/** A workload's lifecycle phase. */
public enum Phase {
    /** Not running yet. */
    Pending,
    /** A cron job that is waiting for its next scheduled time. */
    Scheduled,
    /** Running with its current spec. */
    Running,
    /** An outdated pod is running or terminating. Its replacement starts once it is confirmed gone. */
    Replacing,
    /** Failed, and waiting for the next try. */
    BackingOff,
    /** Not ready within its timeout. The controller keeps trying. */
    Stalled,
    /** Stopped for now, because its spec says so. */
    Suspended,
    /** Has done its work and is not started again. */
    Completed,
    /** Failed, and no longer retried. */
    Failed,
    /** The spec is invalid or cannot run in this cluster. The conditions give the reason. */
    Refused,
    /** Being removed. */
    Stopping,
    /** No leader keeps the status up to date. Never stored: a custom resource has no phase then. */
    Unknown
}

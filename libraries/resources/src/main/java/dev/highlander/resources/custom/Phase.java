package dev.highlander.resources.custom;

/** Where a workload stands, in one word. */
public enum Phase {
    /** Wanted, and not running yet. */
    Pending,
    /** Waiting for its time, as a cron job does. */
    Scheduled,
    /** Running as it is wanted. */
    Running,
    /** Running, or ending, in a form that is no longer wanted; the next form starts when this one is gone for certain. */
    Replacing,
    /** Failed, and waiting for the next try. */
    BackingOff,
    /** Not ready within the time that it was given, and still tried. */
    Stalled,
    /** Stopped for now, because its spec says so. */
    Suspended,
    /** Has done its work and is not started again. */
    Completed,
    /** Failed, and given up. */
    Failed,
    /** Cannot be run as it is written, or not here; the conditions say why. */
    Refused,
    /** Being removed. */
    Stopping,
    /** No leader keeps the status up to date. Never stored: a custom resource has no phase then. */
    Unknown
}

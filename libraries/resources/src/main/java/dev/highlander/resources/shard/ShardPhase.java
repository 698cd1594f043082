package dev.highlander.resources.shard;

/** A shard's lifecycle phase. */
public enum ShardPhase {
    /** Joined, but not yet allowed to process keys. */
    Pending,
    /** Processing its keys. */
    Running,
    /** Handing over all its keys. */
    Draining,
    /** Processing keys while some move in or out. */
    Migrating,
    /** Its worker is shutting down. */
    Terminating,
    /** Its worker's lease has expired, and its keys are being reassigned. */
    Failed
}

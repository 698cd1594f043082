package dev.highlander.resources.shard;

/** Where a shard stands, in one word. */
public enum ShardPhase {
    /** Has joined, and may not act yet. */
    Pending,
    /** Acts. */
    Running,
    /** Gives all its keys away. */
    Draining,
    /** Acts, and gives some keys away or is getting some. */
    Migrating,
    /** Its worker is about to end. */
    Terminating,
    /** Its worker has not been heard of for too long; its keys go to others. */
    Failed
}

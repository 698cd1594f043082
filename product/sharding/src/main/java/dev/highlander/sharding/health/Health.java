package dev.highlander.sharding.health;

/** A worker's health, judged only by its heartbeats. */
public enum Health {
    /** Heartbeats arrive as usual. */
    ALIVE,
    /** A heartbeat is unusually late. The worker keeps its slots but gets no new ones. */
    SUSPECT,
    /** The lease has expired, so the worker has stopped by its own clock. */
    LAPSED,
    /**
     * No heartbeat for two leases. Even if many workers are affected, this is no longer treated as a network glitch.
     */
    GONE
}

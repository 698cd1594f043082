package dev.highlander.sharding.simulator;

/** A bug that is injected into every worker, to prove that the simulation detects it. */
enum Mistake {
    NONE,
    /** Counts its lease from the response to a heartbeat. */
    LEASE_FROM_THE_RESPONSE,
    /** Lets its tasks run on when its lease ends. */
    NO_INTERRUPT,
    /** Releases a slot that has a task in flight. */
    RELEASES_A_BUSY_SLOT
}

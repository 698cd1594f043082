package dev.highlander.sharding.health;

/**
 * An accrual failure detector: estimates from past heartbeats how likely it is that a worker has failed. One per
 * worker; not thread-safe.
 */
public interface FailureDetector {
    /**
     * Records a heartbeat.
     *
     * @param now the monotonic clock, in nanoseconds
     */
    void heartbeat(long now);

    /**
     * Returns the suspicion level φ, from 0 upwards. The chance of a false positive is 1 in 10 at level 1, 1 in 100 at
     * level 2, and so on.
     */
    double suspicion(long now);
}

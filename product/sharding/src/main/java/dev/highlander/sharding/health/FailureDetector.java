package dev.highlander.sharding.health;

/** Says from heartbeats how likely it is that none will follow. One for each worker; not for several threads. */
public interface FailureDetector {
    /**
     * A heartbeat was seen.
     *
     * @param now the monotonic clock, in nanoseconds
     */
    void heartbeat(long now);

    /** How sure it is that the worker is gone: from 0, without an end. At 1 it errs in one of 10 cases, at 2 in one of 100, and so on. */
    double suspicion(long now);
}

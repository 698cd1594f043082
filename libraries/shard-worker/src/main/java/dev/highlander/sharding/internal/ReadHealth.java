package dev.highlander.sharding.internal;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides when a worker reports that it cannot read its objects, which costs it its share. After an outage of the API server, heartbeats resume
 * before the informers do, so a failure must last for a lease during which heartbeats succeed. Only a failed first list counts at once.
 */
public final class ReadHealth {
    private final Duration lease;
    private final TimeSource time;
    private long healthyAt;
    private volatile Optional<String> error = Optional.empty();

    /** For a worker that has just started. */
    public ReadHealth(Duration lease, TimeSource time) {
        this.lease = lease;
        this.time = time;
        this.healthyAt = time.nanos();
    }

    /**
     * Takes a sample. For one thread.
     *
     * @param synced whether the first lists have arrived
     * @param leaseLeft with three heartbeats in a lease, less than half of it remains only if one has failed
     */
    public void observe(boolean synced, Optional<String> listFailure, Duration leaseLeft) {
        if (synced && listFailure.isEmpty()) {
            healthyAt = time.nanos();
            error = Optional.empty();
        } else if (!synced && listFailure.isPresent()) {
            error = listFailure;
        } else if (leaseLeft.compareTo(lease.dividedBy(2)) < 0) {
            healthyAt = time.nanos();
        } else if (time.since(healthyAt).compareTo(lease) >= 0) {
            error = listFailure.or(() -> Optional.of("cannot read its objects: the first list has not arrived"));
        }
    }

    /** What to report; empty while the worker can read. Thread-safe. */
    public Optional<String> error() {
        return error;
    }
}

package dev.highlander.sharding.internal;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.Optional;

/**
 * Decides when a worker reports that it cannot read its objects, which makes the manager reassign its slots. After an
 * API server outage, heartbeats resume before informers do, so a failure must last for a whole lease of successful
 * heartbeats. Only a failed initial list counts at once.
 */
public final class ReadHealth {
    private final Duration lease;
    private final TimeSource time;
    private long healthyAt;
    private volatile Optional<String> error = Optional.empty();

    public ReadHealth(Duration lease, TimeSource time) {
        this.lease = lease;
        this.time = time;
        this.healthyAt = time.nanos();
    }

    /**
     * Records the current state. Call it from one thread only.
     *
     * @param synced whether the initial lists have arrived
     * @param leaseLeft the remaining lease; with three heartbeats per lease, it falls below half only if one has failed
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

package dev.highlander.ownership.internal;

import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Leases whose record a store deletes once they are unused, so that a lock for each entity leaves nothing behind. Without a record, such a
 * lease's epochs start from the store's clock in microseconds, which is above all that the deleted record had reached.
 *
 * <p>An instance tells a store without expiring keys when to look for old records. Thread-safe.
 */
public final class EphemeralLeases {
    /** How the names of such leases end. */
    public static final String SUFFIX = ".ephemeral";
    /** How long a record outlives its lease, and so how far the store's clock may step back without reissuing an epoch. */
    public static final Duration RETENTION = Duration.ofMinutes(10);
    /** How many records one sweep deletes at most. */
    public static final int SWEEP_SIZE = 500;
    private static final Duration SWEEP_INTERVAL = Duration.ofMinutes(1);

    private final TimeSource time;
    private final AtomicLong nextSweep;

    /** The first sweep is due at once. */
    public EphemeralLeases(TimeSource time) {
        this.time = time;
        this.nextSweep = new AtomicLong(time.nanos());
    }

    /** Whether a lease is one. */
    public static boolean isEphemeral(LeaseName lease) {
        return lease.value().endsWith(SUFFIX);
    }

    /** Whether a request acquires one. */
    public static boolean acquires(LeaseRequest request) {
        return request instanceof LeaseRequest.Acquire && isEphemeral(request.lease());
    }

    /** Whether the caller is to sweep before this batch. Only processes that take such leases do. */
    public boolean claimSweep(List<LeaseRequest> batch) {
        long due = nextSweep.get();
        return time.nanos() - due >= 0 && batch.stream().anyMatch(EphemeralLeases::acquires)
                && nextSweep.compareAndSet(due, time.nanos() + SWEEP_INTERVAL.toNanos());
    }

    /** After a full sweep, the next is due at once. */
    public void swept(int records) {
        if (records >= SWEEP_SIZE) {
            nextSweep.set(time.nanos());
        }
    }
}

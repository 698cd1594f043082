package dev.highlander.ownership.internal;

import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The rules for leases whose name ends with {@code .ephemeral}. A store deletes the record of such a lease once it is
 * unused, so that taking a lock for each entity does not fill the store. If the lease is used again, its epoch starts
 * from the store's clock in microseconds, which is higher than any epoch of the deleted record.
 *
 * <p>For stores without expiring keys, an instance decides when to delete old records. Thread-safe.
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

    /** Whether a lease is ephemeral. */
    public static boolean isEphemeral(LeaseName lease) {
        return lease.value().endsWith(SUFFIX);
    }

    /** Whether a request acquires an ephemeral lease. */
    public static boolean acquires(LeaseRequest request) {
        return request instanceof LeaseRequest.Acquire && isEphemeral(request.lease());
    }

    /**
     * Whether the caller should delete old records before this batch. Only processes that take ephemeral leases do so.
     */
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

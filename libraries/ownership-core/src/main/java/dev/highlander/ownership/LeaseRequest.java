package dev.highlander.ownership;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** One atomic operation of a {@link LeaseStore}. Each variant specifies what every store must do. */
public sealed interface LeaseRequest {
    /** Returns the lease that the request applies to. */
    LeaseName lease();

    /**
     * Requests a lease. The response depends on the lease's state:
     *
     * <ol>
     * <li>If the lease is free or has expired by the store's clock, and is not reserved for another holder, it is
     *     {@link LeaseAnswer.Granted} with the next epoch.
     * <li>If the same holder (name and token) already has it, it is granted again with the <em>same</em> epoch, and
     *     lasts at least {@code ttl} from the arrival of this request. So it is safe to retry after a lost response.
     * <li>If this holder has already released it, the response is {@link LeaseAnswer.Spent}. So a delayed request
     *     cannot take the lease again.
     * <li>Otherwise the response is {@link LeaseAnswer.Held}.
     * </ol>
     *
     * <p>Some stores free a dead process's leases before they expire. After a repeated acquisition they must not do so,
     * until the next renewal.
     *
     * @param lease the lease's name
     * @param holder the candidate
     * @param ttl how long it is granted for, counted from the arrival by the store's clock
     */
    record Acquire(LeaseName lease, HolderId holder, Duration ttl) implements LeaseRequest {
        /** Checks the TTL. */
        public Acquire {
            positive(ttl);
        }
    }

    /**
     * Extends a lease.
     *
     * <p>If this holder has the lease with this epoch, the response is {@link LeaseAnswer.Renewed}. The lease then
     * lasts at least {@code ttl} from the request's arrival, and is never shortened. A store may also renew an expired
     * lease that nobody else has taken.
     *
     * <p>Otherwise the response is {@link LeaseAnswer.Lost}, and the store never renews that epoch again.
     *
     * @param lease the lease's name
     * @param holder the holder
     * @param epoch the epoch it was granted with
     * @param ttl for how long, counted from the arrival by the store's clock
     */
    record Renew(LeaseName lease, HolderId holder, Epoch epoch, Duration ttl) implements LeaseRequest {
        /** Checks the TTL. */
        public Renew {
            positive(ttl);
        }
    }

    /**
     * Releases the lease. Response: {@link LeaseAnswer.Released}.
     *
     * <p>It has an effect only if this holder has the lease with this epoch, so it never releases a successor's lease.
     * Subscribers to {@link LeaseStore#changes} are notified.
     *
     * @param lease the lease's name
     * @param holder the holder
     * @param epoch the holder's epoch
     * @param successor the name of the only holder that may acquire the lease during the grace period; null for any
     * @param successorGracePeriod how long the lease is reserved for the successor; zero without a successor
     */
    record Release(LeaseName lease, HolderId holder, Epoch epoch, @Nullable String successor,
            Duration successorGracePeriod)
            implements
                LeaseRequest {
        /** Checks the successor's grace period. */
        public Release {
            if (successorGracePeriod.isNegative()) {
                throw new IllegalArgumentException(
                        "successorGracePeriod: " + successorGracePeriod + ", expected zero or more");
            }
        }
    }

    /**
     * Reads the lease. Response: {@link LeaseAnswer.State}.
     *
     * @param lease the lease's name
     */
    record Read(LeaseName lease) implements LeaseRequest {}

    /**
     * Raises the lease's epoch, to repair a store that has lost data. An epoch that is already as high stays. A holder
     * with a lower epoch loses the lease. Response: {@link LeaseAnswer.State}.
     *
     * @param lease the lease's name
     * @param atLeast the minimum epoch; the next grant is above it
     */
    record Advance(LeaseName lease, Epoch atLeast) implements LeaseRequest {}

    private static void positive(Duration ttl) {
        if (ttl.isNegative() || ttl.isZero()) {
            throw new IllegalArgumentException("ttl: " + ttl + ", expected more than zero");
        }
    }
}

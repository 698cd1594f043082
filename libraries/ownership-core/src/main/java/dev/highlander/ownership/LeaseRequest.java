package dev.highlander.ownership;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** One atomic operation of a {@link LeaseStore}. Each variant specifies what every store must do. */
public sealed interface LeaseRequest {
    /** The lease that the request applies to. */
    LeaseName lease();

    /**
     * Takes the lease if it is free. Response: {@link LeaseAnswer.Granted}, {@link LeaseAnswer.Held} or {@link LeaseAnswer.Spent}.
     *
     * <ol>
     * <li>Free, or expired by the store's clock, and not reserved for another's name: granted with the next epoch.
     * <li>Held by this very holder (name and token): granted again with the <em>same</em> epoch, and it now lasts until at least
     * {@code ttl} from the arrival of this request. So a first response that was lost does no harm.
     * <li>This holder's claim has been released: spent, never to be granted again. So a request that arrives late does no harm.
     * <li>Anything else: held.
     * </ol>
     *
     * <p>A store that frees a dead process's leases early does not do so after a repeated acquisition, until the next renewal.
     *
     * @param lease which lease
     * @param holder who asks
     * @param ttl how long it is granted for, counted from the arrival by the store's clock
     */
    record Acquire(LeaseName lease, HolderId holder, Duration ttl) implements LeaseRequest {
        /** Checks the TTL. */
        public Acquire {
            positive(ttl);
        }
    }

    /**
     * Renews the lease. Response: {@link LeaseAnswer.Renewed} or {@link LeaseAnswer.Lost}.
     *
     * <p>Renewed if this holder has it with this epoch; it then lasts until at least {@code ttl} from the arrival, and never less
     * than before. A store may renew a lease that has expired if nobody has taken it since: nobody else has acted. Lost is final:
     * the store never renews that epoch again.
     *
     * @param lease which lease
     * @param holder who holds it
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
     * @param courtesy the successor's grace period; zero without a successor
     */
    record Release(LeaseName lease, HolderId holder, Epoch epoch, @Nullable String successor, Duration courtesy)
            implements
                LeaseRequest {
        /** How long the lease is reserved for the successor. */
        public Duration successorGracePeriod() {
            return courtesy;
        }

        /**
         * The former name.
         *
         * @deprecated use {@link #successorGracePeriod}
         */
        @Deprecated(since = "0.3.0")
        @Override
        public Duration courtesy() {
            return courtesy;
        }

        /** Checks the successor's grace period. */
        public Release {
            if (courtesy.isNegative()) {
                throw new IllegalArgumentException("courtesy: " + courtesy + ", expected zero or more");
            }
        }
    }

    /**
     * Reads the lease. Response: {@link LeaseAnswer.State}.
     *
     * @param lease which lease
     */
    record Read(LeaseName lease) implements LeaseRequest {}

    /**
     * Raises the lease's epoch, to repair a store that has lost data. An epoch that is already as high stays. A holder with a lower
     * epoch loses the lease. Response: {@link LeaseAnswer.State}.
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

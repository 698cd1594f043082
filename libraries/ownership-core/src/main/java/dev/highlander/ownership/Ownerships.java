package dev.highlander.ownership;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The former name of {@link LeaseManager}.
 *
 * @deprecated use {@link LeaseManager}
 */
@Deprecated(since = "0.3.0")
public final class Ownerships extends LeaseManager {
    private Ownerships(Builder settings) {
        super(settings);
    }

    /** Like {@link LeaseManager#over}. */
    public static Builder over(LeaseStore store, TimeSource time) {
        return new Builder(store, time);
    }

    /** The former name of {@link #campaign}. */
    public Elector announce(String lease, OwnershipListener listener) {
        return campaign(lease, listener);
    }

    /** The former name of {@link #leaseInfo}. */
    public Optional<Holding> holder(String lease) throws InterruptedException {
        return leaseInfo(lease)
                .map(info -> new Holding(info.lease(), info.holder(), info.epoch(), info.remaining(), info.local()));
    }

    /** The settings of an {@link Ownerships}. */
    @SuppressWarnings("SameNameButDifferent")
    public static final class Builder extends LeaseManager.Builder {
        private Builder(LeaseStore store, TimeSource time) {
            super(store, time);
        }

        @Override
        public Builder as(String name) {
            super.as(name);
            return this;
        }

        @Override
        public Builder fencedBy(Fence target) {
            super.fencedBy(target);
            return this;
        }

        @Override
        public Builder with(UnaryOperator<ElectorConfig.Builder> change) {
            super.with(change);
            return this;
        }

        @Override
        public Builder preferring(String preferred, Duration stay) {
            super.preferring(preferred, stay);
            return this;
        }

        @Override
        public Builder batched(BatchLimits how) {
            super.batched(how);
            return this;
        }

        @Override
        public Ownerships open() {
            return new Ownerships(this);
        }
    }
}

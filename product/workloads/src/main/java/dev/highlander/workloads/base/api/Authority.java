package dev.highlander.workloads.base.api;

import dev.highlander.ownership.Ownership;
import dev.highlander.reconcile.Outcome;
import dev.highlander.resources.WorkloadKey;
import java.time.Duration;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A leader's permission to write, with its epoch. */
public interface Authority {
    /** The number of this ownership; everything written carries it. */
    long epoch();

    /**
     * Runs an action if the ownership lasts for it.
     *
     * @param bound the longest time that the action's effects may take to happen
     * @throws dev.highlander.ownership.OwnershipLostException if it was refused; nothing was done
     */
    <T extends @Nullable Object> T within(Duration bound, Ownership.Action<T, RuntimeException> action);

    /**
     * Runs a reconciliation if the workload is assigned to this leader. An unsharded leader has all of its tenant's workloads. A shard
     * has an epoch for each workload, which {@link #epoch} returns during the reconciliation.
     *
     * @return what the turn came to; done, if the workload is not this owner's
     */
    default Outcome turn(WorkloadKey workload, Supplier<Outcome> work) {
        return work.get();
    }

    /** Whether this is known to own all of the tenant's workloads, and not a shard of them. */
    default boolean ownsTenant() {
        return false;
    }

    /** The authority of an ownership. */
    static Authority of(Ownership ownership) {
        return new Authority() {
            @Override
            public long epoch() {
                return ownership.epoch().value();
            }

            @Override
            public boolean ownsTenant() {
                return true;
            }

            @Override
            public <T extends @Nullable Object> T within(Duration bound, Ownership.Action<T, RuntimeException> action) {
                return ownership.within(bound, action);
            }
        };
    }
}

package dev.highlander.app.shards;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.Ownership;
import dev.highlander.ownership.OwnershipLostException;
import dev.highlander.reconcile.Outcome;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.sharding.worker.Permit;
import dev.highlander.sharding.worker.Tenure;
import dev.highlander.workloads.base.api.Authority;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A worker's authority over the workloads of its slots. Each reconciliation holds a permit, and its writes carry the
 * permit's epoch. A previous owner has a lower epoch, so its writes in flight are rejected.
 *
 * @param slots maps a workload to its slot
 * @param around wraps each reconciliation
 */
record ShardAuthority(Tenure tenure, ToIntFunction<WorkloadKey> slots,
        Function<Supplier<Outcome>, Outcome> around) implements Authority {
    private static final ScopedValue<Permit> TURN = ScopedValue.newInstance();
    private static final Duration UNTIL_PROVEN = Duration.ofMillis(500);

    @Override
    public Outcome turn(WorkloadKey workload, Supplier<Outcome> work) {
        int slot = slots.applyAsInt(workload);
        Optional<Permit> asked = tenure.enter(slot);
        if (asked.isEmpty()) {
            // Another worker owns the slot, or this one cannot prove its ownership now.
            return tenure.owned().contains(slot) ? Outcome.again(UNTIL_PROVEN) : Outcome.done();
        }
        try (Permit permit = asked.get()) {
            return ScopedValue.where(TURN, permit).call(() -> around.apply(work));
        }
    }

    /** The epoch of this thread's reconciliation; 0 outside one, where nothing is written. */
    @Override
    public long epoch() {
        return TURN.isBound() ? TURN.get().epoch().value() : 0;
    }

    @Override
    public <T extends @Nullable Object> T within(Duration bound, Ownership.Action<T, RuntimeException> action) {
        Permit permit = TURN.get();
        Duration left = tenure.remaining();
        // A departing slot is no longer owned, but this reconciliation may finish: the next owner waits for it.
        if (left.compareTo(bound) < 0) {
            throw new OwnershipLostException(LeaseName.of("shard.io/slot-" + permit.slot()), new Epoch(epoch()), bound,
                    left.isPositive() ? left : Duration.ZERO);
        }
        return action.run();
    }
}

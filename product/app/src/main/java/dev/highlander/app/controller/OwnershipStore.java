package dev.highlander.app.controller;

import dev.highlander.console.metrics.HighlanderMetrics;
import dev.highlander.console.model.RaftView;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.LeaseStore;
import dev.highlander.resources.config.StorageType;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;

/**
 * A controller's open lease store.
 *
 * @param leases the store; closed with this
 * @param fence what a new owner shows its epoch to before it acts
 * @param type of which kind it is
 * @param address where it is, without secrets; empty if in this process
 * @param connected whether it answers at this moment; answers from memory
 * @param place whether it matters to the store which process owns; closed after the store
 */
public record OwnershipStore(LeaseStore leases, Fence fence, StorageType type, String address,
        BooleanSupplier connected, Place place) implements AutoCloseable {
    /** A store that does not care which process leads. */
    public OwnershipStore(LeaseStore leases, Fence fence, StorageType type, String address,
            BooleanSupplier connected) {
        this(leases, fence, type, address, connected, Place.ANY);
    }

    @Override
    public void close() {
        leases.close();
        place.close();
    }

    /** Where the leader should run. With Raft, that is on the Raft leader. */
    public interface Place extends AutoCloseable {
        /** Any process may lead. */
        Place ANY = new Place() {
            @Override
            public void onElsewhere(Runnable handOver) {}

            @Override
            public CompletionStage<Void> giveWay(Optional<String> successor) {
                return CompletableFuture.completedFuture(null);
            }

            @Override
            public void close() {}
        };

        /** Registers an action for when another process should lead. It must not block. */
        void onElsewhere(Runnable handOver);

        /**
         * Transfers the Raft leadership before a hand-over. Does nothing if this process does not have it.
         *
         * @param successor which; any if empty
         * @return complete once another is, or nobody else could be found; fails with
         *         {@link dev.highlander.console.model.RefusedException} if the named one can't be
         */
        CompletionStage<Void> giveWay(Optional<String> successor);

        /** Registers its metrics. Call it once. */
        default void meter(HighlanderMetrics metrics) {}

        /** Why this process does not count in its Raft group's quorum; empty if it does, or has no group. */
        default Optional<String> whyNotReady() {
            return Optional.empty();
        }

        /** The Raft group for the console, if there is one. Sends no request. */
        default Optional<RaftView> raft() {
            return Optional.empty();
        }

        @Override
        void close();
    }
}

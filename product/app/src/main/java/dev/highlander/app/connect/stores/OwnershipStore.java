package dev.highlander.app.connect.stores;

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
 * @param leases the store, which is closed with this record
 * @param fence the fence that a new leader raises before it acts
 * @param type the kind of store
 * @param address its address without secrets; empty for an in-process store
 * @param connected whether the store is reachable; must not block
 * @param place the store's constraint on which process leads; closed after the store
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
         * @param successor the new leader; any member if empty
         * @return completes when another member leads, or none is available; fails with {@link
         *     dev.highlander.console.model.RefusedException} if the named member cannot lead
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

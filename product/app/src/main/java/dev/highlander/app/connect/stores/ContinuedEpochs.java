package dev.highlander.app.connect.stores;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.Fence;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.LeaseStore;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Raises a lease's epoch to the fence's before this process first acquires it. Without that, a Raft group with its log in memory
 * would report data loss after every full restart.
 *
 * <p>It is safe, because the fence rejects earlier epochs as soon as the next leader has raised it.
 */
final class ContinuedEpochs implements LeaseStore {
    private final LeaseStore store;
    private final LeaseName lease;
    private final Fence fence;
    // Guarded by this.
    private @Nullable CompletableFuture<Lease> raised;

    ContinuedEpochs(LeaseStore store, LeaseName lease, Fence fence) {
        this.store = store;
        this.lease = lease;
        this.fence = fence;
    }

    @Override
    public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
        boolean asks = batch.stream()
                .anyMatch(step -> step instanceof LeaseRequest.Acquire && step.lease().equals(lease));
        return asks ? raised().thenCompose(_ -> store.submit(batch)) : store.submit(batch);
    }

    @Override
    public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
        return store.changes(leases, listener);
    }

    @Override
    public void close() {
        store.close();
    }

    /** The group starts again without its log, so the next acquisition raises the epoch again. */
    synchronized void reset() {
        raised = null;
    }

    private synchronized CompletableFuture<Lease> raised() {
        CompletableFuture<Lease> begun = raised;
        if (begun == null || begun.isCompletedExceptionally()) {
            begun = fence.highest(lease).thenCompose(this::raise).toCompletableFuture();
            raised = begun;
        }
        return begun;
    }

    private CompletionStage<Lease> raise(Epoch seen) {
        return seen.isAfter(Epoch.NONE) ? store.advance(lease, seen) : store.read(lease);
    }
}

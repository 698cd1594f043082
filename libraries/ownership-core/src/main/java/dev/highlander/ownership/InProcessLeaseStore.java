package dev.highlander.ownership;

import dev.highlander.ownership.time.TimeSource;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * A lease store in this JVM's memory ({@code storageType: memory}). It excludes only the electors of one process from
 * each other.
 *
 * <p>Responses are complete when {@link #submit} returns, and listeners are called on the releasing thread. Epochs
 * start again with each process. An external fence reports that as an {@link EpochRegression}, unless you call
 * {@link #continueAfter}.
 */
public final class InProcessLeaseStore implements LeaseStore {
    private final TimeSource time;
    /** Guarded by itself. */
    private final LeaseTable table;
    private final LeaseListeners listeners = new LeaseListeners();
    private volatile boolean closed;

    /**
     * Creates an empty store.
     *
     * @param time the clock by which leases expire
     */
    public InProcessLeaseStore(TimeSource time) {
        this(time, new LeaseTable());
    }

    /**
     * Creates a store on an existing table, which the caller must not use afterwards.
     *
     * @param time the clock by which leases expire
     */
    public InProcessLeaseStore(TimeSource time, LeaseTable table) {
        this.time = time;
        this.table = table;
    }

    /**
     * Continues a lease's epochs above those that a target has seen from earlier runs of this process.
     *
     * <p>Use it only if no other process can act on that target with a store of its own, for example while holding the
     * lock of the data directory.
     *
     * @param fence the target's fence
     * @return the lease, once its epoch is raised; fails if the target is unreachable
     */
    public CompletionStage<Lease> continueAfter(LeaseName lease, Fence fence) {
        return fence.highest(lease).thenCompose(seen -> advance(lease, seen));
    }

    @Override
    public CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch) {
        if (closed) {
            return CompletableFuture.failedFuture(new LeaseStoreException("in-process lease store: closed"));
        }
        List<LeaseAnswer> answers = new ArrayList<>(batch.size());
        List<LeaseName> freed = new ArrayList<>(0);
        synchronized (table) {
            long now = time.nanos();
            for (LeaseRequest request : batch) {
                LeaseAnswer answer = table.apply(request, now);
                answers.add(answer);
                if (frees(request, answer)) {
                    freed.add(request.lease());
                }
            }
        }
        freed.forEach(listeners::wake);
        return CompletableFuture.completedFuture(answers);
    }

    @Override
    public Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener) {
        return listeners.add(leases, listener);
    }

    @Override
    public void close() {
        closed = true;
        listeners.clear();
    }

    private static boolean frees(LeaseRequest request, LeaseAnswer answer) {
        return request instanceof LeaseRequest.Advance
                || (answer instanceof LeaseAnswer.Released(boolean byThis) && byThis);
    }
}

package dev.highlander.ownership;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Stores leases, for example in Redis or PostgreSQL. Applications use it through {@link Highlander} or
 * {@link LeaseManager}; implement it to support another storage system. Every method is thread-safe and never blocks.
 *
 * <ol>
 * <li>Each request is atomic. A batch is a sequence of requests, not a transaction.
 * <li>Leases expire by the store's clock alone. No request carries a timestamp.
 * <li>The epoch grows with every change of owner, and is lost only with the store's data.
 * <li>A request may be executed late or twice, and its response may be lost. {@link LeaseRequest} explains why that is
 *     safe.
 * </ol>
 */
public interface LeaseStore extends AutoCloseable {
    /**
     * Executes a batch.
     *
     * @param batch the requests, in order; those on different leases are independent
     * @return one response for each request, in the same order. It fails with {@link LeaseStoreException} if the store
     *     is unreachable or times out, and then each request may or may not have been executed. It may complete on any
     *     thread, even before this method returns
     */
    CompletionStage<List<LeaseAnswer>> submit(List<LeaseRequest> batch);

    /**
     * Subscribes to releases of leases.
     *
     * <p>A notification is a hint: it may be lost, repeated or spurious. The listener runs on a thread of the store and
     * must not block. If the store is unreachable, it subscribes as soon as it can, and then notifies the listener once
     * for each lease.
     *
     * @param listener gets the name of a lease that may be free
     */
    Subscription changes(Collection<LeaseName> leases, Consumer<LeaseName> listener);

    /** Takes a lease: {@link LeaseRequest.Acquire}. */
    default CompletionStage<LeaseAnswer> acquire(LeaseName lease, HolderId holder, Duration ttl) {
        return submit(new LeaseRequest.Acquire(lease, holder, ttl));
    }

    /** Renews a lease: {@link LeaseRequest.Renew}. */
    default CompletionStage<LeaseAnswer> renew(LeaseName lease, HolderId holder, Epoch epoch, Duration ttl) {
        return submit(new LeaseRequest.Renew(lease, holder, epoch, ttl));
    }

    /** Releases a lease without a successor: {@link LeaseRequest.Release}. */
    default CompletionStage<LeaseAnswer> release(LeaseName lease, HolderId holder, Epoch epoch) {
        return submit(new LeaseRequest.Release(lease, holder, epoch, null, Duration.ZERO));
    }

    /** Reads a lease: {@link LeaseRequest.Read}. */
    default CompletionStage<Lease> read(LeaseName lease) {
        return submit(new LeaseRequest.Read(lease)).thenApply(LeaseStore::state);
    }

    /** Raises a lease's epoch: {@link LeaseRequest.Advance}. */
    default CompletionStage<Lease> advance(LeaseName lease, Epoch atLeast) {
        return submit(new LeaseRequest.Advance(lease, atLeast)).thenApply(LeaseStore::state);
    }

    /** Executes one request: {@link #submit(List)}. */
    default CompletionStage<LeaseAnswer> submit(LeaseRequest request) {
        return submit(List.of(request)).thenApply(List::getFirst);
    }

    /** Closes the connection, and fails requests in flight. No lease is released. Idempotent. */
    @Override
    void close();

    private static Lease state(LeaseAnswer answer) {
        if (answer instanceof LeaseAnswer.State(Lease lease)) {
            return lease;
        }
        throw new IllegalStateException("answer of the lease store: " + answer + ", expected the lease's state");
    }

    /** A subscription to changes. */
    @FunctionalInterface
    interface Subscription extends AutoCloseable {
        /** Cancels it; no call starts afterwards. Idempotent. */
        @Override
        void close();
    }
}

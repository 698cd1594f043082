package dev.highlander.controlplane.store;

import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;

/**
 * A multi-version key-value store with compare-and-swap and watches. It has the role that etcd has in Kubernetes.
 *
 * <p>An acknowledged change is durable, unless the store is in memory only, and is visible in every later view. Readers
 * never see a change before it is durable.
 */
public interface Store extends AutoCloseable {
    /**
     * Returns this process's newest durable view without blocking. If several processes share the store, it includes
     * all writes acknowledged by this one, but may lag behind the others.
     */
    View view();

    /**
     * Returns a view for a linearizable read: it includes every change that any process acknowledged before this call.
     * With a single process this is {@link #view()}; otherwise it may take a round trip to the database.
     *
     * @throws StoreException if the database is unavailable; {@link #view()} still returns the last known state
     */
    View latest();

    /**
     * Returns the view at a revision.
     *
     * @throws CompactedException if the revision has been compacted
     * @throws IllegalArgumentException if it is in the future
     */
    View view(Revision revision);

    /**
     * Commits a change.
     *
     * <p>The future completes once the change is durable or conflicts with durable state. It fails with
     * {@link StoreException} if the outcome is unknown. Callbacks without their own executor may run on the store's
     * thread and must not block.
     *
     * <p>This method blocks while the write queue is full.
     */
    CompletableFuture<Outcome> commit(Change change);

    /**
     * Watches a range.
     *
     * @param range the keys to watch
     * @param after the revision after which to start; at most the newest one
     * @throws CompactedException if changes after {@code after} have been compacted
     * @throws StoreException if the store is closed
     */
    default Watch watch(Range range, Revision after) {
        return watch(range, after, _ -> true);
    }

    /**
     * Watches a range with a filter. Other events do not wake the reader, so thousands of selective watches can share a
     * range.
     *
     * @param range the keys to watch
     * @param after the revision after which to start; at most the newest one
     * @param interest the filter; it may run on the commit thread, so it must be fast and must neither block nor throw
     * @throws CompactedException if changes after {@code after} have been compacted
     * @throws StoreException if the store is closed
     */
    Watch watch(Range range, Revision after, Predicate<Event> interest);

    /**
     * Discards the history before a revision. Views and watches at earlier ones then fail with
     * {@link CompactedException}.
     *
     * @param revision the oldest revision to retain; ignored unless it is after {@link #oldest()}
     */
    void compact(Revision revision);

    /** The oldest revision that can still be viewed or watched from. */
    Revision oldest();

    /** The total size of the current documents in bytes. */
    long size();

    /** How many keys there are. */
    default long entries() {
        return statistics().entries();
    }

    /** Counters and gauges; cheap, and never blocks for long. */
    StoreStatistics statistics();

    /** Closes the store and its watches. Pending changes fail with {@link StoreException}. Idempotent. */
    @Override
    void close();
}

package dev.highlander.controlplane.store;

import java.time.Duration;

/**
 * Receives a store's events, for histograms. Counters and gauges are in {@link StoreStatistics}.
 *
 * <p>The methods run on the store's threads, so they must return quickly and must not throw.
 */
public interface StoreObserver {
    /** An observer that does nothing. */
    StoreObserver NONE = new StoreObserver() {};

    /**
     * Called when a batch has become durable.
     *
     * @param changes the number of committed changes, 1 or more
     * @param bytes the bytes written; 0 for an in-memory store
     * @param write the duration of the write, including fsync
     */
    default void batchKept(int changes, long bytes, Duration write) {}

    /**
     * Called when a snapshot is complete.
     *
     * @param revision its revision
     * @param bytes its size
     * @param time how long it took
     */
    default void snapshotTaken(Revision revision, long bytes, Duration time) {}

    /** Called when a failure makes the store reject writes. Reads continue. */
    default void failed(StoreException reason) {}
}

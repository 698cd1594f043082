package dev.highlander.controlplane.store;

import org.jspecify.annotations.Nullable;

/**
 * A store's counters and gauges. They are not read atomically.
 *
 * @param newest the newest durable revision
 * @param oldest the oldest revision not yet compacted
 * @param entries the number of keys
 * @param documentBytes the total size of the current documents
 * @param keptEvents the number of changes in the history
 * @param keptBytes the approximate memory that the history retains
 * @param watches the number of open watches
 * @param writes the write statistics
 */
public record StoreStatistics(
        Revision newest,
        Revision oldest,
        long entries,
        long documentBytes,
        long keptEvents,
        long keptBytes,
        long watches,
        Writes writes) {
    /**
     * Write statistics since the store was opened. All but {@code queued} and {@code failure} are counters.
     *
     * @param queued the changes waiting for the next batch
     * @param commits the changes committed
     * @param conflicts the changes whose precondition failed
     * @param batches the batches committed
     * @param bytes the bytes written to the journal
     * @param nanos the time spent writing, including fsync
     * @param failure why the store rejects writes, or null if it accepts them
     */
    public record Writes(
            long queued,
            long commits,
            long conflicts,
            long batches,
            long bytes,
            long nanos,
            @Nullable StoreException failure) {}
}

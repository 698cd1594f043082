package dev.highlander.controlplane.store.postgres;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A row of the log table, which holds one batch.
 *
 * @param revision the revision of its last change
 * @param changes the number of changes; 0 for a leap, which skips a large range of revisions after data loss
 * @param batch the batch's id
 * @param previous the id of the preceding batch
 * @param format the version of the payload's format
 * @param keys the hash of each change's key; null if not needed
 * @param payload the encoded changes; null for this server's own batch, whose changes are in memory
 */
// Arrays on purpose: they come from the driver and are read once.
@SuppressWarnings("ArrayRecordComponent")
record LogRow(long revision, int changes, UUID batch, UUID previous, int format, long @Nullable [] keys,
        byte @Nullable [] payload) {}

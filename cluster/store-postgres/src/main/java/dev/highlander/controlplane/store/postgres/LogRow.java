package dev.highlander.controlplane.store.postgres;

import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A batch as it stands in the log.
 *
 * @param revision the revision of its last change
 * @param changes how many changes it has; 0 for a leap, after which the log goes on far beyond
 * @param batch its name
 * @param previous the batch before it
 * @param format the version of the payload's format
 * @param keys a hash of each change's key; null if nobody needs them
 * @param payload the changes; null for a batch of this server, which knows them
 */
// Arrays on purpose: they come from the driver and are read once.
@SuppressWarnings("ArrayRecordComponent")
record LogRow(long revision, int changes, UUID batch, UUID previous, int format, long @Nullable [] keys,
        byte @Nullable [] payload) {}

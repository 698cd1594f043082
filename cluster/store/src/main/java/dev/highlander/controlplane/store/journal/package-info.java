/**
 * The durable store on local disk: a write-ahead log (the journal) and snapshots in one directory.
 *
 * <p>Each batch is synced before it is acknowledged. After a crash, recovery either restores all acknowledged changes
 * or throws a {@link dev.highlander.controlplane.store.StoreException} with the corrupt file and offset. See
 * {@code docs/internals/store.md} for the format.
 */
@NullMarked
package dev.highlander.controlplane.store.journal;

import org.jspecify.annotations.NullMarked;

package dev.highlander.controlplane.store.journal;

import dev.highlander.controlplane.store.timeline.Root;

/** Takes snapshots at the journal's request. */
interface Snapshots extends AutoCloseable {
    /** Requests a snapshot without waiting for it. Returns false if another request is pending. */
    boolean request(Root root);

    /** The size of the newest snapshot in bytes, 0 if there is none. */
    long newestBytes();

    /** Cancels any snapshot in progress. Idempotent. */
    @Override
    void close();
}

package dev.highlander.controlplane.store.sequence;

import dev.highlander.controlplane.store.Event;
import dev.highlander.controlplane.store.Revision;
import dev.highlander.controlplane.store.timeline.Root;
import java.io.IOException;
import java.util.List;

/** The write-ahead log to which {@link GroupCommit} persists its batches. Used by one thread at a time. */
public interface Log extends AutoCloseable {
    /** A log that persists nothing. */
    Log NONE = new Log() {
        @Override
        public long append(List<Event> batch) {
            return 0;
        }
    };

    /**
     * Appends a batch durably: on return, it survives a crash or a power failure.
     *
     * @param batch the events that directly follow those of the last call
     * @return the number of bytes written
     * @throws IOException if the outcome is unknown; the caller must not append again until {@link #reopen} succeeds
     */
    long append(List<Event> batch) throws IOException;

    /**
     * Removes what a failed append has left, durably. Idempotent.
     *
     * @throws IOException if that batch may still be found after a restart
     */
    default void rollBack() throws IOException {
        throw new IOException("this log cannot roll back a batch");
    }

    /**
     * Gets ready to append again after {@link #rollBack}.
     *
     * @param next the revision of the next event
     * @throws IOException if the cause of the failure is still there
     */
    default void reopen(Revision next) throws IOException {}

    /** Called with each state that has become durable and visible, to trigger snapshots. Must not block. */
    default void published(Root root) {}

    /** Releases what the log holds. Idempotent. */
    @Override
    default void close() {}
}

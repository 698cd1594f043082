package dev.highlander.controlplane.store.postgres;

import org.jspecify.annotations.Nullable;

/**
 * Notifies the other API servers of a store that a batch was appended to the log. Notifications may be lost, delayed or
 * duplicated. They only reduce latency: the log and its revisions are the source of truth.
 */
interface ChangeNotifier extends AutoCloseable {
    /** Starts listening for notifications. */
    void start();

    /** The {@code NOTIFY} payload to send with a commit, or null to send none. */
    @Nullable
    String notifyPayload();

    /**
     * Publishes a committed batch, unless the database has already sent a notification.
     *
     * @param changes the encoded changes, or null if only some of them were committed
     */
    void publish(LogRow row, byte @Nullable [] changes);

    /** Sets the identity of the log, which changes when the database moves to another server. */
    void setLogIdentity(String logIdentity);

    @Override
    void close();
}

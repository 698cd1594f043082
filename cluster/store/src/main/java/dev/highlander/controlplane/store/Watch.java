package dev.highlander.controlplane.store;

import java.time.Duration;
import java.util.List;

/**
 * A cursor over the changes in a key range, for one reader at a time.
 *
 * <p>It delivers every change after its starting revision exactly once and in order. It has no buffer of its own, so a
 * slow reader does not affect others: it gets a {@link CompactedException} once its position has been compacted.
 */
public interface Watch extends AutoCloseable {
    /**
     * Waits for changes.
     *
     * @param timeout the timeout; zero or less does not wait
     * @param limit the maximum number of changes to return, 1 or more
     * @return the next changes in order; empty on timeout or if the watch or its store is closed
     * @throws CompactedException if the next change has been compacted
     * @throws InterruptedException if the thread is interrupted
     */
    List<Event> poll(Duration timeout, int limit) throws InterruptedException;

    /**
     * The revision up to which all matching changes have been returned, suitable for a watch bookmark. Changes outside
     * the range advance it too.
     */
    Revision position();

    /** Whether the watch, or the store behind it, is closed. */
    boolean isClosed();

    /** Ends the watch and wakes its reader. Idempotent. */
    @Override
    void close();
}

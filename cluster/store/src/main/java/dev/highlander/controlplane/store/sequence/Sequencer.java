package dev.highlander.controlplane.store.sequence;

import dev.highlander.controlplane.store.Change;
import dev.highlander.controlplane.store.Outcome;
import dev.highlander.controlplane.store.StoreException;
import dev.highlander.controlplane.store.StoreStatistics;
import java.util.concurrent.CompletableFuture;

/**
 * Orders changes and makes them durable, for example in a local journal or a shared database.
 *
 * <p>An implementation must:
 * <ol>
 * <li>check each change with {@link dev.highlander.controlplane.store.timeline.Root#decide} against the state after all
 *     earlier changes, durable or not;
 * <li>publish all durable events to the timeline, including other processes' events, in order and without gaps;
 * <li>only then complete those changes and any that conflicted with them;
 * <li>fail a change whose outcome is unknown, and process no later one until it knows where the log ends.
 * </ol>
 */
public interface Sequencer extends AutoCloseable {
    /**
     * Queues a change, blocking while the queue is full.
     *
     * @return the future described by {@link dev.highlander.controlplane.store.Store#commit}
     */
    CompletableFuture<Outcome> submit(Change change);

    /**
     * Blocks until the timeline has every change that any process acknowledged before this call. Does nothing if this
     * sequencer is the only writer.
     *
     * @throws StoreException if the shared log cannot be read
     */
    default void catchUp() {}

    StoreStatistics.Writes writes();

    /** Stops the sequencer. Pending changes fail with {@link StoreException}. Idempotent. */
    @Override
    void close();
}

package dev.highlander.sharding.worker;

import dev.highlander.sharding.ring.SlotSet;
import java.util.List;
import java.util.Optional;

/**
 * Processes sharded objects. Different objects are processed concurrently, but the same object never is.
 *
 * <p>The worker that owns an object passes it to the processor once, and again after each change. Delivery is at least
 * once: after a worker dies, its objects are processed again, so a processor must be idempotent. It is interrupted on a
 * timeout or when the worker loses the object, and must then return. Until it does, no other worker gets the object,
 * unless the lease expires.
 */
@FunctionalInterface
public interface Processor extends AutoCloseable {
    /**
     * Processes one object.
     *
     * @throws Exception to retry with backoff, up to the config's number of attempts
     */
    void process(Task task) throws Exception;

    /**
     * Processes a batch, which succeeds or fails as a whole. Called instead of {@link #process} if the config's
     * {@code batch} is above 1.
     *
     * @throws Exception to retry each object of the batch individually
     */
    default void processAll(List<Task> tasks) throws Exception {
        for (Task task : tasks) {
            process(task);
        }
    }

    /**
     * Returns whether to reprocess all objects of a gained slot, as an operator that builds its state by reconciling
     * requires. If false, unchanged objects that the previous owner processed are skipped.
     */
    default boolean beginsAnew() {
        return false;
    }

    /**
     * Removes and returns the processor's state for the given slots, for their next owner. They have no task in flight.
     * Called only if the config sets {@code migration.statePreserving}.
     *
     * @return up to 1 MiB in any format that {@link #adopt} reads, without secrets; empty if there is no state
     */
    default byte[] release(SlotSet slots) {
        return new byte[0];
    }

    /**
     * Restores the state that the slots' previous owner released, before any of their objects is processed. May be
     * called twice with the same state.
     */
    default void adopt(SlotSet slots, byte[] state) {}

    /**
     * Returns why this processor cannot work at present, such as a lost database connection; empty while it can. The
     * worker's {@code /readyz} then responds with 503 and this text, which must hold no secret. The worker keeps its
     * keys. Called at each probe from any thread; must not block.
     */
    default Optional<String> healthProblem() {
        return Optional.empty();
    }

    /** Releases resources. Called once, when no task is in flight. */
    @Override
    default void close() {}
}

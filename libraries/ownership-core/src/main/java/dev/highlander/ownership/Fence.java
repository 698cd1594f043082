package dev.highlander.ownership;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Protects a target from the writes of a former owner, by storing the highest epoch that the target has seen. The
 * target is the system that an owner writes to, such as a database.
 *
 * <p>A process may pause between checking its lease and writing. So each write carries its epoch, and the target
 * rejects one that is below the highest it has seen. A new owner raises the fence before it acts, so the old owner's
 * delayed writes are rejected. {@link LocalFence} is the implementation for a target in the same JVM.
 */
@FunctionalInterface
public interface Fence {
    /**
     * Atomically records an epoch and its holder at the target, if the epoch is the highest so far. Idempotent.
     *
     * @return whether the target accepts the epoch; fails if the target is unreachable
     */
    CompletionStage<Answer> raise(LeaseName lease, HolderId holder, Epoch epoch);

    /** Returns the highest epoch that the target has seen, or {@link Epoch#NONE}. Changes nothing. */
    default CompletionStage<Epoch> highest(LeaseName lease) {
        return raise(lease, HolderId.of("reader", "0"), Epoch.NONE).thenApply(Answer::highest);
    }

    /** Returns a fence that accepts everything, for an owner whose writes all check the epoch themselves. */
    static Fence none() {
        return (_, _, epoch) -> CompletableFuture.completedFuture(new Answer(true, epoch));
    }

    /**
     * The target's response.
     *
     * @param accepted whether this holder with this epoch is the newest that the target knows
     * @param highest the highest epoch the target knows, this one included if accepted
     */
    record Answer(boolean accepted, Epoch highest) {}
}

package dev.highlander.controlplane.node.plan;

import dev.highlander.reconcile.internal.Deadlines;
import java.time.Duration;
import java.time.Instant;

/**
 * Why a container or a whole pod cannot start yet.
 *
 * @param reason the container's waiting reason
 * @param message the waiting message
 * @param until when to retry
 */
public record Obstacle(String reason, String message, Instant until) {
    /** No obstacle asks for a longer wait. */
    private static final Duration LONGEST = Duration.ofHours(1);

    /** When to retry, also if the clock has been set back. */
    public Instant end(Deadlines deadlines, Instant now) {
        return deadlines.corrected(until, LONGEST, now);
    }
}

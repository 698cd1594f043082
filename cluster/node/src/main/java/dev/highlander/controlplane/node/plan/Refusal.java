package dev.highlander.controlplane.node.plan;

import java.time.Duration;
import java.util.Optional;

/**
 * Why the node rejects or evicts a pod, which then fails.
 *
 * @param reason the pod's {@code status.reason}
 * @param message the pod's {@code status.message}
 * @param grace a limit on the grace period; empty to use the pod's own
 */
public record Refusal(String reason, String message, Optional<Duration> grace) {
    /** Uses the pod's own grace period. */
    public Refusal(String reason, String message) {
        this(reason, message, Optional.empty());
    }
}

package dev.highlander.controlplane.node.plan;

import java.time.Duration;
import java.util.Optional;

/**
 * Why a pod is not run here, or no more: it ends as failed.
 *
 * @param reason  one word, as a pod's reason
 * @param message what was found and expected
 * @param grace   how long what runs of it may take to end; empty for the pod's own grace
 */
public record Refusal(String reason, String message, Optional<Duration> grace) {
    /** With the pod's own grace. */
    public Refusal(String reason, String message) {
        this(reason, message, Optional.empty());
    }
}

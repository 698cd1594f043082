package dev.highlander.controlplane.node.plan;

import java.time.Instant;

/**
 * Why a container or a whole pod cannot start yet.
 *
 * @param reason the container's waiting reason
 * @param message the waiting message
 * @param until when to retry
 */
public record Obstacle(String reason, String message, Instant until) {}

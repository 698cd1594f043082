package dev.highlander.sharding.scale;

/** The autoscaler's decision. */
public sealed interface ScalingDecision {
    /**
     * Keep the number of workers.
     *
     * @param reason a human-readable reason
     */
    record Hold(String reason) implements ScalingDecision {}

    /**
     * Change the number of workers.
     *
     * @param shards the new number
     * @param reason a machine-readable reason: {@code Load}, {@code Cost}, {@code QueueDepth}, {@code Metric} or
     *     {@code Bounds}
     */
    record ScaleTo(int shards, String reason) implements ScalingDecision {}
}

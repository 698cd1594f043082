package dev.highlander.sharding.scale;

/** What becomes of the number of workers. */
public sealed interface ScalingDecision {
    /**
     * It stays.
     *
     * @param reason why, for people
     */
    record Hold(String reason) implements ScalingDecision {}

    /**
     * It changes.
     *
     * @param shards to how many
     * @param reason why, in one word for programs: {@code Load}, {@code Cost}, {@code QueueDepth}, {@code Metric} or {@code Bounds}
     */
    record ScaleTo(int shards, String reason) implements ScalingDecision {}
}

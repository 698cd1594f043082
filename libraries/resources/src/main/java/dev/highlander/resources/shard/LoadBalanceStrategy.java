package dev.highlander.resources.shard;

/** The strategy for assigning keys to shards. */
public enum LoadBalanceStrategy {
    /** Consistent hashing with virtual nodes. Only the keys of a joining or leaving shard move. */
    CONSISTENT_HASH("consistent-hash"),
    /**
     * Consistent hashing with bounded loads: no shard gets more than {@code maxLoadFactor} times the mean. Keys stay in
     * place while the bounds allow.
     */
    BOUNDED_HASH("bounded-hash"),
    /** An equal share for each shard. */
    ROUND_ROBIN("round-robin"),
    /** Moves keys from the most loaded shard to the least loaded one. */
    LEAST_LOADED("least-loaded"),
    /** Shares in proportion to each shard's reported capacity. */
    WEIGHTED("weighted"),
    /** An equal share for each zone, divided equally among its shards. */
    ZONE_AWARE("zone-aware");

    private final String text;

    LoadBalanceStrategy(String text) {
        this.text = text;
    }

    /** Returns the value as it is written in YAML. */
    @Override
    public String toString() {
        return text;
    }
}

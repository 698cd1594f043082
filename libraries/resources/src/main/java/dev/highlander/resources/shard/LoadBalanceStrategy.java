package dev.highlander.resources.shard;

/** By which rule keys are given to shards. */
public enum LoadBalanceStrategy {
    /** A ring with virtual nodes: who comes or goes moves only the keys that it gains or had. */
    CONSISTENT_HASH("consistent-hash"),
    /** The same ring, and no shard gets more than {@code maxLoadFactor} times the mean; keys stay where they are while the bounds allow. */
    BOUNDED_HASH("bounded-hash"),
    /** Equal numbers for all, dealt in turn. */
    ROUND_ROBIN("round-robin"),
    /** From the shard with the highest load to that with the lowest. */
    LEAST_LOADED("least-loaded"),
    /** In proportion to what each shard says it can do. */
    WEIGHTED("weighted"),
    /** The same amount for each zone, then for each shard in it. */
    ZONE_AWARE("zone-aware");

    private final String text;

    LoadBalanceStrategy(String text) {
        this.text = text;
    }

    /** As it is written. */
    @Override
    public String toString() {
        return text;
    }
}

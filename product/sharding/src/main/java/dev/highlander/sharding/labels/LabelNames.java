package dev.highlander.sharding.labels;

/**
 * The label and annotation keys that assign a config's objects to replicas.
 *
 * @param config the ShardConfig's name, at most 47 characters; several configs may select the same object
 */
public record LabelNames(String config) {
    /** The label that names the replica that owns the object. */
    public String shard() {
        return "shard.io/shard-" + config;
    }

    /**
     * The label that, when {@code true}, asks the owner to release the object. The owner acknowledges by removing both
     * labels.
     */
    public String drain() {
        return "shard.io/drain-" + config;
    }

    /** The annotation that counts the object's assignments: the fencing token for changes outside the cluster. */
    public String epoch() {
        return "shard.io/epoch-" + config;
    }
}

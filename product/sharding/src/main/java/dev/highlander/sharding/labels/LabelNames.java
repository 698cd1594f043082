package dev.highlander.sharding.labels;

/**
 * The names under which a config's objects say whose they are.
 *
 * @param config name of the ShardConfig, of 47 letters at most; several may select the same object
 */
public record LabelNames(String config) {
    /** Label: the replica that looks after the object. */
    public String shard() {
        return "shard.io/shard-" + config;
    }

    /** Label, {@code true}: that replica is to let go of it, and says that it has by removing both labels. */
    public String drain() {
        return "shard.io/drain-" + config;
    }

    /** Annotation: how many replicas have had the object so far; to be shown to whatever is changed outside of the cluster. */
    public String epoch() {
        return "shard.io/epoch-" + config;
    }
}

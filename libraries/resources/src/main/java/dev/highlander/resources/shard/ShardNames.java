package dev.highlander.resources.shard;

/** The API group, labels, annotations and finalizer of the sharding resources. */
public final class ShardNames {
    /** The group of the custom resources. */
    public static final String GROUP = "shard.io";
    /** The API version of the custom resources. */
    public static final String VERSION = "v1";
    /** Label of whatever belongs to a ShardConfig; its value is the config's name. */
    public static final String CONFIG = "shard.io/config";
    /**
     * The label that drains a ShardInstance. While it is {@code true}, the shard's keys move away and it receives none.
     */
    public static final String DRAIN = "shard.io/drain";
    /**
     * Prefix of a ShardInstance's annotations that each request one retry. The value is a dead letter's key, or
     * {@link #RETRY_ALL}.
     */
    public static final String RETRY = "retry.shard.io/";
    /** Stands for all dead letters in a retry request. */
    public static final String RETRY_ALL = "*";
    /** The finalizer that keeps a ShardInstance until its worker has certainly stopped. */
    public static final String FINALIZER = "shard.io/owner";

    private ShardNames() {}
}

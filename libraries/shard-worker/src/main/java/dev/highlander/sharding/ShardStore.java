package dev.highlander.sharding;

import dev.highlander.resources.shard.ShardInstance;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The shards of one config where they are kept. Each call is one request; a write takes effect only if the object is still in the version that it names.
 *
 * <p>All may throw {@link KubernetesClientException}: with code 409 if another version is there, 404 if none is; with a code above 499 or below 400 if it is
 * not known whether a write took effect.
 */
public interface ShardStore {
    /** Another version was there. */
    int CONFLICT = 409;
    /** Nothing was there. */
    int GONE = 404;

    /** How many managers have taken the config over so far. */
    long term();

    /** All shards of the config. */
    List<ShardInstance> list();

    /** One of them, or null. */
    @Nullable
    ShardInstance get(String name);

    /** Makes a shard; returns it as it is kept. */
    ShardInstance create(ShardInstance shard);

    /** Writes everything but the status; returns the shard as it is kept now. */
    ShardInstance update(ShardInstance shard);

    /** Writes the status alone; returns the shard as it is kept now. */
    ShardInstance updateStatus(ShardInstance shard);

    /** Removes a shard. */
    void delete(ShardInstance shard);

    /** The version of a shard. Versions of one object can be compared as numbers (KEP-5504), as they always could. */
    static long version(ShardInstance shard) {
        return Long.parseLong(shard.getMetadata().getResourceVersion());
    }

    /** Whether a write that failed so may have taken effect all the same, or may yet. */
    static boolean isUncertain(KubernetesClientException failure) {
        return failure.getCode() < 400 || failure.getCode() >= 500;
    }
}

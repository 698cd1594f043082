package dev.highlander.sharding;

import dev.highlander.resources.shard.ShardInstance;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the ShardInstances of one ShardConfig. Each call is one request. Updates and deletes are conditional
 * on the object's resourceVersion.
 *
 * <p>Every method may throw {@link KubernetesClientException}: with code 409 on a conflict, 404 if the object does not
 * exist, and a code outside 400 to 499 if the outcome of a write is unknown.
 */
public interface ShardStore {
    /** The status code of a resourceVersion conflict. */
    int CONFLICT = 409;
    /** The status code for an object that does not exist (Not Found). */
    int GONE = 404;

    /** Returns the config's current term, which each manager increments when it takes over. */
    long term();

    /** Returns all shards of the config. */
    List<ShardInstance> list();

    /** Returns the named shard, or null. */
    @Nullable
    ShardInstance get(String name);

    /** Creates a shard and returns the stored object. */
    ShardInstance create(ShardInstance shard);

    /** Updates everything except the status, and returns the stored object. */
    ShardInstance update(ShardInstance shard);

    /** Updates only the status, and returns the stored object. */
    ShardInstance updateStatus(ShardInstance shard);

    /** Removes a shard. */
    void delete(ShardInstance shard);

    /** Returns a shard's resourceVersion. The versions of one object are comparable as numbers (KEP-5504). */
    static long version(ShardInstance shard) {
        return Long.parseLong(shard.getMetadata().getResourceVersion());
    }

    /** Returns whether the failed write may have taken effect anyway, or may still do so. */
    static boolean isUncertain(KubernetesClientException failure) {
        return failure.getCode() < 400 || failure.getCode() >= 500;
    }
}

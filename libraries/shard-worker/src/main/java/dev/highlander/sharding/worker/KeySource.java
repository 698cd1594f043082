package dev.highlander.sharding.worker;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Supplies a worker with the objects in its slots. It may also know other objects, so the worker checks its
 * {@link Tenure} before each task.
 *
 * <p>It emits an object's key whenever the object changes, and when its slot is gained. Thread-safe.
 */
public interface KeySource extends AutoCloseable {
    /**
     * Returns an informer-based source of the objects that a config selects. Works with any API server.
     *
     * @param namespace the config's namespace
     * @param sink receives keys; must not block
     * @param time a monotonic clock
     * @throws IllegalArgumentException if the API server does not serve a selected kind
     */
    static KeySource informed(KubernetesClient client, ShardConfigSpec config, String namespace, Consumer<Key> sink,
            TimeSource time) {
        return new InformerKeySource(client, config, namespace, sink, sink, time);
    }

    /** Sets the slots that the worker owns and those that it may own soon. Emits all keys of newly owned slots. */
    void follow(SlotSet owned, SlotSet arriving);

    /** Returns whether all objects of the given arriving slots are cached. */
    default boolean knows(SlotSet arriving) {
        return true;
    }

    /** Returns the cached object, or null if it no longer exists. */
    @Nullable
    GenericKubernetesResource get(Key key);

    /** Like {@link #get}, but with the writes that have not reached the cache yet, if they can be read. May block. */
    default @Nullable GenericKubernetesResource getLatest(Key key) {
        return get(key);
    }

    /** Returns the slot to which an object belongs. */
    int slotOf(GenericKubernetesResource object);

    /** Returns the number of objects in the owned slots. */
    int count();

    /** Returns up to {@code most} owned objects, as {@code kind/namespace/name}. */
    List<String> sample(int most);

    @Override
    void close();
}

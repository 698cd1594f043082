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
 * Brings a worker the objects of its slots. It may know others, too: the worker asks its tenure before each.
 *
 * <p>Thread-safe. What it brings is a key, again and again: whenever the object changes, and when its slot is gained.
 */
public interface KeySource extends AutoCloseable {
    /**
     * Brings the objects that a config selects, for any API server.
     *
     * @param namespace the config's own
     * @param sink told of keys; must not block
     * @param time a monotonic clock
     * @throws IllegalArgumentException the API server knows no such kind
     */
    static KeySource informed(KubernetesClient client, ShardConfigSpec config, String namespace, Consumer<Key> sink,
            TimeSource time) {
        return new InformedKeys(client, config, namespace, sink, time);
    }

    /** The worker owns these slots now, and may soon own those that arrive. Every key of a slot that it did not own before is brought. */
    void follow(SlotSet owned, SlotSet arriving);

    /** Whether all objects of some slots that were said to arrive are known here. */
    default boolean knows(SlotSet arriving) {
        return true;
    }

    /** The object of a key as it was last seen; null if it is gone. */
    @Nullable
    GenericKubernetesResource get(Key key);

    /** The slot to which an object belongs. */
    int slotOf(GenericKubernetesResource object);

    /** How many objects there are in the slots that are followed. */
    int count();

    /** Some of them, as {@code kind/namespace/name}. */
    List<String> sample(int most);

    @Override
    void close();
}

package dev.highlander.sharding.manager;

import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.sharding.ShardStore;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The shards of one config in the newest versions known: what informers bring, and what the manager's own writes were answered with, which is often
 * earlier. So a decision never rests on less than the manager has written itself. Thread-safe.
 */
final class Picture {
    private final TreeMap<String, ShardInstance> shards = new TreeMap<>();
    /** Shards to which a write may still come that nobody has heard an answer to. */
    private final Set<String> unsettled = new TreeSet<>();
    /** The last versions of shards that were removed: an informer may show them, and older ones, for a while. */
    private final Map<String, Long> removed = new HashMap<>();

    /** Another version; ignored if it is not newer. */
    synchronized void put(ShardInstance shard) {
        if (ShardStore.version(shard) <= removed.getOrDefault(shard.getMetadata().getName(), -1L)) {
            return;
        }
        shards.merge(shard.getMetadata().getName(), shard,
                (known, other) -> ShardStore.version(other) > ShardStore.version(known) ? other : known);
    }

    /**
     * What an informer has: versions to take note of, and shards that are gone.
     *
     * @return shards that were there and are gone
     */
    synchronized List<ShardInstance> show(Collection<ShardInstance> present, long seen) {
        present.forEach(this::put);
        Set<String> names = new TreeSet<>();
        present.forEach(shard -> names.add(shard.getMetadata().getName()));
        // What the informer has not come to yet is not gone.
        List<ShardInstance> gone = shards.values().stream()
                .filter(shard -> !names.contains(shard.getMetadata().getName()) && ShardStore.version(shard) <= seen)
                .toList();
        gone.forEach(this::remove);
        removed.entrySet().removeIf(last -> !names.contains(last.getKey()) && last.getValue() < seen);
        return gone;
    }

    synchronized List<ShardInstance> list() {
        return List.copyOf(shards.values());
    }

    synchronized Optional<ShardInstance> get(String name) {
        return Optional.ofNullable(shards.get(name));
    }

    /** A shard is no more; this is what it was last. */
    synchronized void remove(ShardInstance last) {
        String name = last.getMetadata().getName();
        shards.remove(name);
        unsettled.remove(name);
        removed.merge(name, ShardStore.version(last), Math::max);
    }

    synchronized void unsettled(String name) {
        unsettled.add(name);
    }

    synchronized void settled(String name) {
        unsettled.remove(name);
    }

    synchronized List<String> unsettled() {
        return List.copyOf(unsettled);
    }
}

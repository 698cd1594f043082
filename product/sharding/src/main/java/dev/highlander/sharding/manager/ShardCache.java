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
 * The latest known versions of a config's ShardInstances, merged from the informer and from write responses, which
 * often arrive first. This gives the manager read-your-writes consistency. Thread-safe.
 */
final class ShardCache {
    private final TreeMap<String, ShardInstance> shards = new TreeMap<>();
    /** Shards with a write whose outcome is unknown, and which may still take effect. */
    private final Set<String> unsettled = new TreeSet<>();
    /** Tombstones: the last resourceVersions of deleted shards, which a stale informer may still return. */
    private final Map<String, Long> removed = new HashMap<>();

    /** Stores a version if it is newer than the known one. */
    synchronized void put(ShardInstance shard) {
        if (ShardStore.version(shard) <= removed.getOrDefault(shard.getMetadata().getName(), -1L)) {
            return;
        }
        shards.merge(shard.getMetadata().getName(), shard,
                (known, other) -> ShardStore.version(other) > ShardStore.version(known) ? other : known);
    }

    /**
     * Merges the informer's contents at resourceVersion {@code seen}.
     *
     * @return the shards that were deleted
     */
    synchronized List<ShardInstance> show(Collection<ShardInstance> present, long seen) {
        present.forEach(this::put);
        Set<String> names = new TreeSet<>();
        present.forEach(shard -> names.add(shard.getMetadata().getName()));
        // A shard that is newer than the informer's cache is not deleted.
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

    /** Removes a deleted shard, given its final state. */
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

package dev.highlander.ownership.internal;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.BinaryOperator;

/** A map of bounded size that evicts the least recently used key. Thread-safe. */
public final class LruMap<K, V> {
    private final int capacity;
    /** In access order. Guarded by this. */
    private final Map<K, V> entries = new LinkedHashMap<>(16, 0.75f, true);

    /** An empty map for up to {@code capacity} keys. */
    public LruMap(int capacity) {
        this.capacity = capacity;
    }

    /** The key's value, if it has one. */
    public synchronized Optional<V> get(K key) {
        return Optional.ofNullable(entries.get(key));
    }

    /** As {@link Map#merge}. */
    public synchronized void merge(K key, V value, BinaryOperator<V> choice) {
        entries.merge(key, value, choice);
        if (entries.size() > capacity) {
            entries.remove(entries.keySet().iterator().next());
        }
    }
}

package dev.highlander.reconcile.internal;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Remembers the immutable results of a pure parser, for texts that every reconciliation reads again. It forgets
 * everything when it is full, which bounds its memory without any work on a hit. Thread-safe.
 */
public final class ParseCache<K, V> {
    private final Map<K, V> results = new ConcurrentHashMap<>();
    private final int capacity;
    private final Function<K, V> parser;

    public ParseCache(int capacity, Function<K, V> parser) {
        this.capacity = capacity;
        this.parser = parser;
    }

    public V get(K input) {
        V result = results.get(input);
        if (result == null) {
            result = parser.apply(input);
            if (results.size() >= capacity) {
                results.clear();
            }
            results.put(input, result);
        }
        return result;
    }
}

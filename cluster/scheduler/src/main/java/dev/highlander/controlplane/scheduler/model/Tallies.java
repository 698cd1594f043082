package dev.highlander.controlplane.scheduler.model;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;

/**
 * Counts values per node. Zero counts are not stored.
 *
 * @param <T> the counted type, a value with {@code equals}
 */
public final class Tallies<T> {
    private final Map<T, Map<NodeState, Integer>> counts = new HashMap<>();

    /** Calls {@code visitor} with each value and its counts per node. It must not modify them. */
    public void forEach(BiConsumer<? super T, ? super Map<NodeState, Integer>> visitor) {
        counts.forEach(visitor);
    }

    public boolean isEmpty() {
        return counts.isEmpty();
    }

    void add(T thing, NodeState node) {
        counts.computeIfAbsent(thing, _ -> new HashMap<>()).merge(node, 1, Integer::sum);
    }

    void remove(T thing, NodeState node) {
        counts.computeIfPresent(thing, (_, nodes) -> {
            nodes.computeIfPresent(node, (_, count) -> count == 1 ? null : count - 1);
            return nodes.isEmpty() ? null : nodes;
        });
    }
}

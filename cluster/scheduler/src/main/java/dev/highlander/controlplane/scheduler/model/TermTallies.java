package dev.highlander.controlplane.scheduler.model;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * The affinity terms of placed pods, indexed by the namespaces that they name, so that a new pod is not compared with the terms of other
 * namespaces.
 *
 * @param <T> a term, or a value that has one
 */
public final class TermTallies<T> {
    private final Function<T, AffinityTerm> termOf;
    private final Map<String, Tallies<T>> byNamespace = new HashMap<>();
    /** Terms with a namespace selector, which may match any namespace. */
    private final Tallies<T> bySelector = new Tallies<>();

    TermTallies(Function<T, AffinityTerm> termOf) {
        this.termOf = termOf;
    }

    /** Calls {@code visitor} once for every term that may match pods of the namespace, with its count per node. */
    public void forEach(String namespace, BiConsumer<? super T, ? super Map<NodeState, Integer>> visitor) {
        Tallies<T> named = byNamespace.get(namespace);
        if (named != null) {
            named.forEach(visitor);
        }
        bySelector.forEach(visitor);
    }

    /** Whether there is no term at all. */
    public boolean isEmpty() {
        return byNamespace.isEmpty() && bySelector.isEmpty();
    }

    void add(T value, NodeState node) {
        AffinityTerm term = termOf.apply(value);
        if (term.hasNamespaceSelector()) {
            bySelector.add(value, node);
            return;
        }
        for (String namespace : term.namespaces()) {
            byNamespace.computeIfAbsent(namespace, _ -> new Tallies<>()).add(value, node);
        }
    }

    void remove(T value, NodeState node) {
        AffinityTerm term = termOf.apply(value);
        if (term.hasNamespaceSelector()) {
            bySelector.remove(value, node);
            return;
        }
        for (String namespace : term.namespaces()) {
            byNamespace.computeIfPresent(namespace, (_, tallies) -> {
                tallies.remove(value, node);
                return tallies.isEmpty() ? null : tallies;
            });
        }
    }
}

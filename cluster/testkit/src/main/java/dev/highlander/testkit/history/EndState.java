package dev.highlander.testkit.history;

import java.util.Map;

/**
 * A node's final state, after the run has ended and the node has caught up.
 *
 * @param node the node's name
 * @param entries all keys of the history that have a value
 */
public record EndState(String node, Map<String, Entry> entries) {
    public EndState {
        entries = Map.copyOf(entries);
    }

    Entry get(String key) {
        return entries.getOrDefault(key, Entry.ABSENT);
    }
}

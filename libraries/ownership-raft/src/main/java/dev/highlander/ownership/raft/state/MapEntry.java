package dev.highlander.ownership.raft.state;

/**
 * An entry of the replicated map.
 *
 * @param key the key
 * @param value the value
 * @param revision the revision of the write that set it; increases with every write to the map, and is at least the
 *     index of the write's log entry
 */
public record MapEntry(String key, String value, long revision) {}

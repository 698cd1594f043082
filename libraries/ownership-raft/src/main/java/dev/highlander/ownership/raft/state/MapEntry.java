package dev.highlander.ownership.raft.state;

/**
 * An entry of the replicated map.
 *
 * @param key its key
 * @param value its value
 * @param revision of the write that set it; grows with every write to the map, and is at least the index of its log entry
 */
public record MapEntry(String key, String value, long revision) {}

package dev.highlander.ownership.raft.state;

/**
 * The log position and timestamps that the leader assigns to a command, so that every replica applies it identically.
 *
 * @param term the leader's term
 * @param index the command's log index
 * @param nanos the group's time ({@link GroupClock}), in nanoseconds since the bootstrap
 * @param wallMillis the leader's wall clock, in Unix milliseconds; for display only
 */
public record Stamp(long term, long index, long nanos, long wallMillis) {}

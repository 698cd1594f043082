package dev.highlander.bench.election.speed;

/**
 * A measurement that was skipped or failed.
 *
 * @param store the store's name
 * @param what the measurement
 * @param why the reason, in one line
 * @param failed true for a failure, false for a missing prerequisite
 */
public record Missing(String store, String what, String why, boolean failed) {}

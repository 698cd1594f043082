package dev.highlander.console.model;

import java.time.Instant;

/**
 * A change of leader.
 *
 * @param from the previous leader; empty if there was none
 * @param to the new leader; empty if there is none
 */
public record LeadershipChange(Instant timestamp, String from, String to, String reason, long epoch) {}

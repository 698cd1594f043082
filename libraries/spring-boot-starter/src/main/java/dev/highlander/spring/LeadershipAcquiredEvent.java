package dev.highlander.spring;

import dev.highlander.ownership.Ownership;

/**
 * Published when this replica becomes the leader. A listener should start its work on another thread and return,
 * because {@link LeadershipLostEvent} is not published until it has returned.
 *
 * @param ownership the leader's lease; send its epoch with each write
 */
public record LeadershipAcquiredEvent(Ownership ownership) {}

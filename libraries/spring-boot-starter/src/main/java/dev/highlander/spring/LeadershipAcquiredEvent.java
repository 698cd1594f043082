package dev.highlander.spring;

import dev.highlander.ownership.Ownership;

/**
 * This replica has become the leader. Listeners should start their work elsewhere and return: the loss is published only after they have.
 *
 * @param ownership has the epoch that the leader's effects carry
 */
public record LeadershipAcquiredEvent(Ownership ownership) {}

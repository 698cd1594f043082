package dev.highlander.spring;

import dev.highlander.ownership.Loss;
import dev.highlander.ownership.Ownership;

/**
 * Published when this replica stops being the leader. Listeners should return when their work has stopped: in a planned
 * hand-over, the lease is released after that.
 *
 * @param ownership the one that was acquired
 * @param reason why it ended
 */
public record LeadershipLostEvent(Ownership ownership, Loss reason) {}

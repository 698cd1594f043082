/**
 * What the leader does when a guarded pod is lost, outdated or told to switch over. {@link GuardPlanner} tells the
 * course of a failover, and {@link FailoverController} runs it. {@link LeaseCollector} deletes the Leases that removed
 * workloads have left behind.
 */
@NullMarked
package dev.highlander.workloads.guard.failover;

import org.jspecify.annotations.NullMarked;

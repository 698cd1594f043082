/** What the leader does when a guarded pod is lost. {@code GuardPlanner} tells the course of a failover, and {@code FailoverController} runs it. No API. */
@NullMarked
package dev.highlander.workloads.guard.failover;

import org.jspecify.annotations.NullMarked;

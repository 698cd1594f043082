/**
 * Simulates thousands of nodes in one process, for testing software against a large cluster.
 *
 * <p>A {@link dev.highlander.controlplane.node.fleet.Simulation} configures them. Pod statuses come from the same
 * {@code PodPlan} as on real nodes. All nodes share one client, one pod informer and one set of threads.
 */
@NullMarked
package dev.highlander.controlplane.node.fleet;

import org.jspecify.annotations.NullMarked;

/**
 * Thousands of nodes in one process that run nothing and say what would have happened: a large cluster to try software on.
 *
 * <p>In: a {@link dev.highlander.controlplane.node.fleet.Simulation}, and the pods bound to the nodes. Out: nodes, leases, and pods' statuses,
 * worded by the same {@code PodPlan} as those of real nodes. All nodes share one client, one local copy of the pods and one set of threads.
 */
@NullMarked
package dev.highlander.controlplane.node.fleet;

import org.jspecify.annotations.NullMarked;

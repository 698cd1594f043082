/**
 * Daemon sets: one pod on each node that will have it.
 *
 * <p>In come a set, the nodes and the set's pods, out come the pods to create and to delete:
 * {@link dev.highlander.controlplane.controllers.daemon.DaemonPlan} decides, by a pure function, and
 * {@link dev.highlander.controlplane.controllers.daemon.DaemonSetController} carries out. The scheduler binds the pods, each to the one node
 * that it is made for.
 */
@NullMarked
package dev.highlander.controlplane.controllers.daemon;

import org.jspecify.annotations.NullMarked;

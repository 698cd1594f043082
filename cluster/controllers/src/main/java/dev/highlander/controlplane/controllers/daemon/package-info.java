/**
 * The DaemonSet controller.
 *
 * <p>{@link dev.highlander.controlplane.controllers.daemon.DaemonPlan} decides which pods to create and delete, without
 * I/O, and {@link dev.highlander.controlplane.controllers.daemon.DaemonSetController} applies that. The scheduler binds
 * each pod to the node in its affinity.
 */
@NullMarked
package dev.highlander.controlplane.controllers.daemon;

import org.jspecify.annotations.NullMarked;

/**
 * The StatefulSet controller.
 *
 * <p>{@link dev.highlander.controlplane.controllers.stateful.SetPlan} computes the next writes from a set, its pods and
 * their claims, without I/O, and {@link dev.highlander.controlplane.controllers.stateful.StatefulSetController} applies
 * them.
 */
@NullMarked
package dev.highlander.controlplane.controllers.stateful;

import org.jspecify.annotations.NullMarked;

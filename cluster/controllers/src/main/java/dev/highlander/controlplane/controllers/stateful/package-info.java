/**
 * Stateful sets: pods that each have a number, a name and volumes of their own, and of which no two ever have the same.
 *
 * <p>In come a set, its pods and their claims, out come the next writes: {@link dev.highlander.controlplane.controllers.stateful.SetPlan}
 * decides, by a pure function, and {@link dev.highlander.controlplane.controllers.stateful.StatefulSetController} carries out.
 */
@NullMarked
package dev.highlander.controlplane.controllers.stateful;

import org.jspecify.annotations.NullMarked;

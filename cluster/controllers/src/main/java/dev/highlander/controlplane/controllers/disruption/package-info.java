/**
 * Disruption budgets: how many of an application's pods may be taken away on purpose, now.
 *
 * <p>In come budgets, pods and the objects that say how many pods there should be; out go the budgets' statuses, which the API server asks
 * before it evicts a pod.
 */
@NullMarked
package dev.highlander.controlplane.controllers.disruption;

import org.jspecify.annotations.NullMarked;

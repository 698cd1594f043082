/**
 * The agent, which holds a lease for a gate and turns each renewal into a deadline on the gate's clock; and its process in a pod.
 */
@NullMarked
package dev.highlander.guard.agent;

import org.jspecify.annotations.NullMarked;

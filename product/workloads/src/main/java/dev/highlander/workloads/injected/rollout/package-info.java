/**
 * Finishes the rollouts in which an injected object gains or loses its guard, and stops the standbys that a change has
 * left behind.
 */
@NullMarked
package dev.highlander.workloads.injected.rollout;

import org.jspecify.annotations.NullMarked;

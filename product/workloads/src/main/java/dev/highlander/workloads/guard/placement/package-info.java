/** Nodes, and whether another one can take a pod. */
@NullMarked
package dev.highlander.workloads.guard.placement;

import org.jspecify.annotations.NullMarked;

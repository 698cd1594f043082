/**
 * Puts the guard into pods: the agent as a sidecar, the gate before the program, and the rights that the agent needs. For workloads and for {@code highlander inject}.
 */
@NullMarked
package dev.highlander.workloads.guard;

import org.jspecify.annotations.NullMarked;

/**
 * Decides what to do for a guarded workload, without I/O and without a clock. No API.
 */
@NullMarked
package dev.highlander.workloads.internal.guard.plan;

import org.jspecify.annotations.NullMarked;

/**
 * The restart counters of a process, and deprecated adapters to the planner in {@code internal.process}. Pure.
 */
@NullMarked
package dev.highlander.workloads.process;

import org.jspecify.annotations.NullMarked;

/**
 * The restart counters of a process. Pure.
 */
@NullMarked
package dev.highlander.workloads.process;

import org.jspecify.annotations.NullMarked;

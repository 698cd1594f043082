/** Turns pods, Jobs and events into the outcomes of attempts, without I/O. No API: it may change in any release. */
@NullMarked
package dev.highlander.workloads.base.runs;

import org.jspecify.annotations.NullMarked;

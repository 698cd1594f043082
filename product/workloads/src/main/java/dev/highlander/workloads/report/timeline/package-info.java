/** Stores each workload's ownership timeline, so that it outlives the controllers. */
@NullMarked
package dev.highlander.workloads.report.timeline;

import org.jspecify.annotations.NullMarked;

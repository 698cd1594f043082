/** Stores each workload's ownership timeline, so that it outlives the controllers. No API: anything here may change in any release. */
@NullMarked
package dev.highlander.workloads.report.timeline;

import org.jspecify.annotations.NullMarked;

/**
 * Finds and reads the log that a user asks for: in a server's archive, on the pod's node, or in the workload's history.
 * {@link dev.highlander.workloads.report.logs.WorkloadLogs} is the entry point.
 *
 * <p>No API: anything here may change in any release.
 */
@NullMarked
package dev.highlander.workloads.report.logs;

import org.jspecify.annotations.NullMarked;

/**
 * Finds and reads the log that a user asks for: in a server's archive, on the pod's node, or in the workload's history.
 * {@link WorkloadLogs} is the entry point.
 */
@NullMarked
package dev.highlander.workloads.report.logs;

import org.jspecify.annotations.NullMarked;

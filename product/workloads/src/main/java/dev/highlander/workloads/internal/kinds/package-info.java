/**
 * The rules of each kind of workload: processes, cron jobs, services and persistent sets.
 *
 * <p>No API: anything here may change in any release.
 */
@NullMarked
package dev.highlander.workloads.internal.kinds;

import org.jspecify.annotations.NullMarked;

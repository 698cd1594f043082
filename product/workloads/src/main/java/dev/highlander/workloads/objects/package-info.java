/**
 * The rules for workloads whose pods the cluster's own controllers make: cron jobs, services, persistent sets.
 *
 * <p>In: the objects that are wanted and those that are there. Out: the {@link dev.highlander.workloads.objects.Change}s that make the one
 * of the other, and how the workload stands. Pure: no clock, no cluster; the caller carries out.
 */
@NullMarked
package dev.highlander.workloads.objects;

import org.jspecify.annotations.NullMarked;

/**
 * Who ran each workload, where and when.
 *
 * <p>In: watch events of pods and of guards' Leases, and at the start what a leader has stored. Out: {@link dev.highlander.workloads.guard.holders.Tenure}s.
 * Every controller watches, so the next leader knows what the last one knew.
 */
@NullMarked
package dev.highlander.workloads.guard.holders;

import org.jspecify.annotations.NullMarked;

/**
 * Who ran each workload, where and when.
 *
 * <p>In: watch events of pods and of guards' Leases. Out: {@link dev.highlander.workloads.history.Tenure}s. Nothing is written to the cluster:
 * every controller watches, so the next leader knows what the last one knew.
 */
@NullMarked
package dev.highlander.workloads.history;

import org.jspecify.annotations.NullMarked;

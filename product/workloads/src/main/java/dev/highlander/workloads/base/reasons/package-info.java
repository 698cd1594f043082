/**
 * What can be said of workloads, whatever their kind: the facts that pods tell, and how a finding becomes a status with conditions.
 *
 * <p>In: pods as the API server shows them, and what the rules of a kind have found. Out: {@link dev.highlander.resources.custom.WorkloadStatus}.
 * Pure.
 */
@NullMarked
package dev.highlander.workloads.base.reasons;

import org.jspecify.annotations.NullMarked;

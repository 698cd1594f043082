/**
 * The singleton controller's implementation; {@code docs/internals/reconciliation.md} explains it.
 *
 * <p>{@code pipeline} has the stages that reconcile every workload, {@code kinds} the rules of the four kinds, and
 * {@code guard} the leader's side of the guard. This package wires them. {@code backlog}, {@code desired} and
 * {@code label} are outside the three, because released signatures name their types.
 *
 * <p>No API: anything here may change in any release.
 */
@NullMarked
package dev.highlander.workloads.internal;

import org.jspecify.annotations.NullMarked;

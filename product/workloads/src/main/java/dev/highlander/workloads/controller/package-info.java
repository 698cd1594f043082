/**
 * The singleton controller: reconciles the workloads of one tenant while it holds an {@link dev.highlander.workloads.base.api.Authority}.
 *
 * <p>In: the config file's workloads, and custom resources. Out: Kubernetes objects, statuses, events and {@link dev.highlander.workloads.base.reasons.WorkloadReport}s.
 * This package is the API; the pipeline is in {@code internal}, and {@code docs/internals/reconciliation.md} explains it.
 */
@NullMarked
package dev.highlander.workloads.controller;

import org.jspecify.annotations.NullMarked;

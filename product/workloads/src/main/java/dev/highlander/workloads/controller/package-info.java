/**
 * Wires the other packages into a {@link WorkloadController}, which reconciles the workloads of one tenant while it
 * leads.
 *
 * <p>In: the config file's workloads, custom resources and operators' orders. Out: Kubernetes objects, statuses, events
 * and reports.
 */
@NullMarked
package dev.highlander.workloads.controller;

import org.jspecify.annotations.NullMarked;

/**
 * The Job controller.
 *
 * <p>From a snapshot of a Job and its pods, {@link dev.highlander.controlplane.controllers.job.JobPlan} computes the
 * pod changes and the new status, without I/O. A reconciliation may be interrupted at any point.
 *
 * <p>Each pod is counted exactly once, using a tracking finalizer. When the pod finishes, its UID or completion index
 * is recorded in the status. A later reconciliation removes the finalizer, and then adds the pod to the counters. The
 * stored status and pods always show how far that has got.
 */
@NullMarked
package dev.highlander.controlplane.controllers.job;

import org.jspecify.annotations.NullMarked;

/**
 * Jobs: pods that run until enough of them have succeeded, each counted once.
 *
 * <p>In come a job and its pods ({@link dev.highlander.controlplane.controllers.job.JobPicture}); a pure function makes a
 * {@link dev.highlander.controlplane.controllers.job.JobPlan} of them: pods to create, to delete and to let go, and the status that is true
 * then. Every turn begins from what the last one left, so it does not matter where that one stopped.
 *
 * <p>How a pod is counted once: it is born with a finalizer. When it has ended, its uid (or its completion index) is written to the status;
 * a later turn takes the finalizer off; the next status counts it. Whoever reads the status and the pods knows how far that went.
 */
@NullMarked
package dev.highlander.controlplane.controllers.job;

import org.jspecify.annotations.NullMarked;

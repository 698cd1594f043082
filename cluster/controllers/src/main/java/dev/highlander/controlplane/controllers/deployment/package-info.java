/**
 * The Deployment controller, with the RollingUpdate and Recreate strategies.
 *
 * <p>{@link dev.highlander.controlplane.controllers.deployment.Rollout} computes the next writes from a Deployment and
 * its ReplicaSets, without I/O, and {@link dev.highlander.controlplane.controllers.deployment.DeploymentController}
 * applies them.
 */
@NullMarked
package dev.highlander.controlplane.controllers.deployment;

import org.jspecify.annotations.NullMarked;

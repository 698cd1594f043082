/**
 * Deployments: one set of equal pods becomes another one, step by step, without ever having too many or too few.
 *
 * <p>In come a deployment and its replica sets as they were last seen, out come the next writes:
 * {@link dev.highlander.controlplane.controllers.deployment.Rollout} decides, by pure functions, and
 * {@link dev.highlander.controlplane.controllers.deployment.DeploymentController} carries out.
 */
@NullMarked
package dev.highlander.controlplane.controllers.deployment;

import org.jspecify.annotations.NullMarked;

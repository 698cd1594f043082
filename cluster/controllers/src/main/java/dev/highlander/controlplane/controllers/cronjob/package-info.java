/**
 * The CronJob controller.
 *
 * <p>{@link dev.highlander.controlplane.controllers.cronjob.CronPlan} computes the Jobs to create and delete and the
 * new status, without I/O. A Job's name contains its scheduled minute, so it is created only once even if a
 * reconciliation is interrupted.
 */
@NullMarked
package dev.highlander.controlplane.controllers.cronjob;

import org.jspecify.annotations.NullMarked;

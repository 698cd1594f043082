/**
 * Cron jobs: jobs that are made by the clock.
 *
 * <p>In come a cron job and the jobs that it made; a pure function makes a {@link dev.highlander.controlplane.controllers.cronjob.CronPlan} of
 * them: jobs to delete, a job to create, the status that is true then. The name of a job tells the minute it is for, so that it is made once,
 * wherever a turn may stop.
 */
@NullMarked
package dev.highlander.controlplane.controllers.cronjob;

import org.jspecify.annotations.NullMarked;

/**
 * Schedules and admits the runs of cron jobs; {@code docs/internals/run-code.md} follows one through the code.
 *
 * <p>In: a CronJob, its Jobs and pods, its recorded history and the time. Out: the next action, and why the cron job is unhealthy. Pure.
 */
@NullMarked
package dev.highlander.workloads.cron.rules;

import org.jspecify.annotations.NullMarked;

/** Cron jobs: a suspended CronJob holds the template, and the leader starts the runs that {@code rules} decides on. */
@NullMarked
package dev.highlander.workloads.cron;

import org.jspecify.annotations.NullMarked;

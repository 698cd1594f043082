/**
 * Cron jobs: a suspended CronJob holds the template, and the leader starts the runs by {@link dev.highlander.workloads.cron.rules.CronRules}.
 */
@NullMarked
package dev.highlander.workloads.cron;

import org.jspecify.annotations.NullMarked;

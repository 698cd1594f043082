/**
 * Cron jobs: a suspended CronJob holds the template, and the leader starts the runs by {@link dev.highlander.workloads.cron.CronRules}.
 */
@NullMarked
package dev.highlander.workloads.internal.kinds.cron;

import org.jspecify.annotations.NullMarked;

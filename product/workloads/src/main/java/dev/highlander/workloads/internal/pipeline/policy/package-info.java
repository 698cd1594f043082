/** A cron job's settings as its CronJob and Jobs store them. No API: it may change in any release. */
@NullMarked
package dev.highlander.workloads.internal.pipeline.policy;

import org.jspecify.annotations.NullMarked;

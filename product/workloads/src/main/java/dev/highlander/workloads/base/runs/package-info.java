/**
 * What pods, Jobs and CronJobs show of runs: their settings, the outcomes of attempts, and the scheduled times that are
 * owed. Pure.
 */
@NullMarked
package dev.highlander.workloads.base.runs;

import org.jspecify.annotations.NullMarked;

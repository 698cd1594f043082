/** The scheduled times that a cron job owes, and those that have succeeded, as ranges in its record. Pure, and no API. */
@NullMarked
package dev.highlander.workloads.internal.backlog;

import org.jspecify.annotations.NullMarked;

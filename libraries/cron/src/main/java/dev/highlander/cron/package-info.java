/**
 * Schedules: when something that runs by the clock is due.
 *
 * <p>In comes a text as it stands in a cron job, out come instants. Whoever accepts schedules and whoever acts on them read them here, so that
 * they agree. Knows nothing else of this house.
 */
@NullMarked
package dev.highlander.cron;

import org.jspecify.annotations.NullMarked;

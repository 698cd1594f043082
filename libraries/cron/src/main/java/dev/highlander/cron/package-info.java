/**
 * Parses cron schedules and computes their times. Validation and the controllers share this code, so they always agree.
 * It has no dependency on other Highlander modules.
 */
@NullMarked
package dev.highlander.cron;

import org.jspecify.annotations.NullMarked;

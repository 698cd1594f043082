/** The history of a cron job's runs, and their output. */
@NullMarked
package dev.highlander.workloads.cron.history;

import org.jspecify.annotations.NullMarked;

/** The history of a cron job's runs, and their output. No API: it may change in any release. */
@NullMarked
package dev.highlander.workloads.cron.history;

import org.jspecify.annotations.NullMarked;

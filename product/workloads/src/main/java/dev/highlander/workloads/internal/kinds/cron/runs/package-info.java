/** The history of a cron job's runs, and their output. No API: it may change in any release. */
@NullMarked
package dev.highlander.workloads.internal.kinds.cron.runs;

import org.jspecify.annotations.NullMarked;

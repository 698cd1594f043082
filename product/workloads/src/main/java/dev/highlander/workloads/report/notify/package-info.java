/** Reports failures and recoveries by webhook or mail. Times are seconds since the epoch, and 0 means never. No API: it may change in any release. */
@NullMarked
package dev.highlander.workloads.report.notify;

import org.jspecify.annotations.NullMarked;

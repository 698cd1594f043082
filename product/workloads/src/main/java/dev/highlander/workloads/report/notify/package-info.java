/** Reports failures and recoveries by webhook or mail. Times are seconds since the epoch, and 0 means never. */
@NullMarked
package dev.highlander.workloads.report.notify;

import org.jspecify.annotations.NullMarked;

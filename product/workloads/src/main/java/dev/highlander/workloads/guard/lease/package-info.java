/**
 * Follows a guard's Leases, and tells whether their holders live and in which phase a failover is. Standbys and the CLI
 * use it too.
 */
@NullMarked
package dev.highlander.workloads.guard.lease;

import org.jspecify.annotations.NullMarked;

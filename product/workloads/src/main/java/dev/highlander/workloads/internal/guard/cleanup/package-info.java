/** Deletes the guard Leases that removed workloads have left behind. */
@NullMarked
package dev.highlander.workloads.internal.guard.cleanup;

import org.jspecify.annotations.NullMarked;

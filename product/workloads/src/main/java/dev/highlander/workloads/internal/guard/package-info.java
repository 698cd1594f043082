/**
 * Provisions and supervises the Leases of guarded workloads, whatever their kind.
 */
@NullMarked
package dev.highlander.workloads.internal.guard;

import org.jspecify.annotations.NullMarked;

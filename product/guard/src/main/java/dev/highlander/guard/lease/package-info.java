/**
 * The lease of a guarded program, as a Kubernetes Lease or in any lease store. Unlike an elector's lease it is never taken early, and a record that has
 * vanished is waited out.
 */
@NullMarked
package dev.highlander.guard.lease;

import org.jspecify.annotations.NullMarked;

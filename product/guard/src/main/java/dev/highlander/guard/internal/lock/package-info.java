/**
 * The Java side of {@code highlander lock}: {@link dev.highlander.guard.internal.lock.LockRun} holds a lease for a gate on the same machine. The gate is
 * started by the supervisor in {@code lock.c} or, without a launcher, by this process. Not API.
 */
@NullMarked
package dev.highlander.guard.internal.lock;

import org.jspecify.annotations.NullMarked;

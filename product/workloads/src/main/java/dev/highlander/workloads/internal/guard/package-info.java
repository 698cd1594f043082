/**
 * The guard outside the pod. {@code provision}, {@code inject} and {@code label} add it to a pod, {@code discovery}
 * finds the objects that the last two have guarded, and {@code failover} replaces a lost holder.
 *
 * <p>No API: anything here may change in any release.
 */
@NullMarked
package dev.highlander.workloads.internal.guard;

import org.jspecify.annotations.NullMarked;

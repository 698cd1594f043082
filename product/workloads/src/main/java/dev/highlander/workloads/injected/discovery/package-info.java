/** Follows the workloads that {@code inject} has guarded. Their objects are somebody else's, and are never written. No API: anything here may change in any release. */
@NullMarked
package dev.highlander.workloads.injected.discovery;

import org.jspecify.annotations.NullMarked;

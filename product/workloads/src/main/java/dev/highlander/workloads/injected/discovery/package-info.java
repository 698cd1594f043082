/** Follows the workloads that {@code inject} has guarded. Their objects are somebody else's, and are never written. */
@NullMarked
package dev.highlander.workloads.injected.discovery;

import org.jspecify.annotations.NullMarked;

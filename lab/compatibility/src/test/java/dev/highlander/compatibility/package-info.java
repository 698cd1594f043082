/**
 * Software written for Kubernetes, unchanged, on the cluster that {@code highlander up} starts.
 *
 * <p>In come client libraries and operators as their users have them; out comes whether each does what its authors promise.
 */
@NullMarked
package dev.highlander.compatibility;

import org.jspecify.annotations.NullMarked;

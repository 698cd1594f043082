/**
 * Takes the excerpt of an attempt's log that the history and the notifications keep after its pod is gone.
 *
 * <p>No API: anything here may change in any release.
 */
@NullMarked
package dev.highlander.workloads.internal.pipeline.logs.tail;

import org.jspecify.annotations.NullMarked;

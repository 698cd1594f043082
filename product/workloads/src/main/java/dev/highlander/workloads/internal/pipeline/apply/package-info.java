/**
 * Applies plans. Every write of the leader passes {@link dev.highlander.workloads.internal.pipeline.apply.ApiWriter}, which fences it.
 */
@NullMarked
package dev.highlander.workloads.internal.pipeline.apply;

import org.jspecify.annotations.NullMarked;

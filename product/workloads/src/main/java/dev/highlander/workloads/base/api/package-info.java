/**
 * Applies plans. Every write of the leader passes {@link dev.highlander.workloads.base.api.ApiWriter}, which fences it.
 */
@NullMarked
package dev.highlander.workloads.base.api;

import org.jspecify.annotations.NullMarked;

/**
 * The stages of a reconciliation: {@code desired} and {@code cache}, then {@code observe}, {@code plan}, {@code apply}
 * and {@code status}. The other packages record and report what has happened.
 *
 * <p>No API: anything here may change in any release.
 */
@NullMarked
package dev.highlander.workloads.internal.pipeline;

import org.jspecify.annotations.NullMarked;

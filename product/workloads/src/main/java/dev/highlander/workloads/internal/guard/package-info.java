/**
 * Reconciles the guard of any workload: read by {@code observe}, decide by {@code plan}, write, and report by {@code status}. No API.
 */
@NullMarked
package dev.highlander.workloads.internal.guard;

import org.jspecify.annotations.NullMarked;

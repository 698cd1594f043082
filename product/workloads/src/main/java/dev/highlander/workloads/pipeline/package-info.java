/**
 * The stages that reconcile every kind of workload: {@code render}, {@code desired} and {@code cache}, then
 * {@code observe}, {@code plan}, {@code provision}, {@code apply} and {@code status}.
 */
@NullMarked
package dev.highlander.workloads.pipeline;

import org.jspecify.annotations.NullMarked;

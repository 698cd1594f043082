/**
 * The benchmarks of the singleton controller with many workloads.
 *
 * <p>The cluster is {@code highlander up} with simulated nodes, in a child process. The controller runs in the
 * benchmark's process, so that its CPU and memory are measured separately.
 */
@NullMarked
package dev.highlander.bench.workloads;

import org.jspecify.annotations.NullMarked;

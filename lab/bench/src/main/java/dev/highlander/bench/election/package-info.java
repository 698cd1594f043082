/**
 * The harness of the election benchmarks: contender processes compete for a lease on a real store, and send writes
 * ("effects") to a witness process that records them.
 *
 * <p>All timestamps come from {@code System.nanoTime}. On Linux that is {@code CLOCK_MONOTONIC}, which is comparable
 * between the processes of one host. Child processes are always stopped, even if the benchmark is interrupted.
 */
@NullMarked
package dev.highlander.bench.election;

import org.jspecify.annotations.NullMarked;

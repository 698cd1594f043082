/**
 * How the singleton controller does with many workloads.
 *
 * <p>In: the options of {@code bench workloads}. Out: a report. The cluster is {@code up} with simulated nodes, in a process of its own; this
 * process is the controller, so that what it takes is its own.
 */
@NullMarked
package dev.highlander.bench.workloads;

import org.jspecify.annotations.NullMarked;

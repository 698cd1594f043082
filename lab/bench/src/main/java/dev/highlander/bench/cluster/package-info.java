/**
 * How a whole cluster does with many nodes: pods bound, a Deployment rolled out, memory, starts; and how the cost of a pod grows with the cluster.
 *
 * <p>In: the options of {@code bench cluster}. Out: a report. The cluster is {@code up} with simulated nodes, in a process of its own; this
 * process is the user who creates things and watches.
 */
@NullMarked
package dev.highlander.bench.cluster;

import org.jspecify.annotations.NullMarked;

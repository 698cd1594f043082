/**
 * The cluster benchmark: scheduling throughput, a Deployment's rollout, memory, startup time, and how the cost per pod
 * grows with the cluster.
 *
 * <p>The cluster is {@code highlander up} with simulated nodes, in a child process. The benchmark acts as its client.
 */
@NullMarked
package dev.highlander.bench.cluster;

import org.jspecify.annotations.NullMarked;

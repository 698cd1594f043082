package dev.highlander.bench.cluster;

import java.util.List;

/**
 * The settings of the cluster benchmark.
 *
 * @param nodes the number of simulated nodes
 * @param pods the number of pods whose scheduling is measured
 * @param replicas the Deployment's replicas; 0 for no Deployment
 * @param total the number of pods that exist before the measured ones are created
 * @param flags the cluster's JVM flags
 */
public record ClusterOptions(int nodes, int pods, int replicas, int total, List<String> flags) {
    public ClusterOptions {
        flags = List.copyOf(flags);
    }
}

package dev.highlander.bench.cluster;

import java.util.List;

/**
 * How a cluster is measured.
 *
 * @param nodes how many simulated nodes it has
 * @param pods how many pods are bound
 * @param replicas of the Deployment; 0 for none
 * @param total how many pods there are before the {@code pods} that are measured
 * @param flags of the cluster's JVM
 */
public record ClusterOptions(int nodes, int pods, int replicas, int total, List<String> flags) {
    /** Copies the flags. */
    public ClusterOptions {
        flags = List.copyOf(flags);
    }
}

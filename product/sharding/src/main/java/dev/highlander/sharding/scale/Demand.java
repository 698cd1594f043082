package dev.highlander.sharding.scale;

import java.util.OptionalDouble;
import java.util.Set;

/**
 * A snapshot of the autoscaler's inputs.
 *
 * @param shards the current number of workers
 * @param load the mean load of the ready workers, 0 to 1
 * @param queued the total number of queued keys
 * @param metric the value of the custom metric; empty if not configured or unavailable
 * @param ready the number of workers that accept keys
 * @param unusable the ordinals of workers that need a substitute, such as drained ones
 */
public record Demand(int shards, double load, long queued, OptionalDouble metric, int ready, Set<Integer> unusable) {
    public Demand {
        unusable = Set.copyOf(unusable);
    }

    /** The demand on workers that are all ready. */
    public Demand(int shards, double load, long queued, OptionalDouble metric) {
        this(shards, load, queued, metric, shards, Set.of());
    }

    /** Returns the smallest replica count that yields this many usable workers. */
    int replicasFor(int workers) {
        int replicas = 0;
        for (int usable = 0; usable < workers; replicas++) {
            usable += unusable.contains(replicas) ? 0 : 1;
        }
        return replicas;
    }
}

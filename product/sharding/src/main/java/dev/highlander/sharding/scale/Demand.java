package dev.highlander.sharding.scale;

import java.util.OptionalDouble;
import java.util.Set;

/**
 * What is asked of the workers at one moment.
 *
 * @param shards how many there are
 * @param load the mean load of the ready ones, 0 to 1
 * @param queued keys that wait, of all together
 * @param metric the user's own figure; empty if there is none, or it cannot be had now
 * @param ready how many of them take keys
 * @param unusable the ordinals of workers that others must make up for, such as drained ones
 */
public record Demand(int shards, double load, long queued, OptionalDouble metric, int ready, Set<Integer> unusable) {
    public Demand {
        unusable = Set.copyOf(unusable);
    }

    /** The demand on workers that are all ready. */
    public Demand(int shards, double load, long queued, OptionalDouble metric) {
        this(shards, load, queued, metric, shards, Set.of());
    }

    /** The size of the smallest StatefulSet with so many usable workers. */
    int replicasFor(int workers) {
        int replicas = 0;
        for (int usable = 0; usable < workers; replicas++) {
            usable += unusable.contains(replicas) ? 0 : 1;
        }
        return replicas;
    }
}

package dev.highlander.bench.shards.faults;

import java.time.Duration;
import java.util.List;

/**
 * The settings of the shard fault suite.
 *
 * @param faults the faults to inject, in order
 * @param most the number of workers when scaled up
 * @param lease how long a worker keeps its keys without a heartbeat; at least 1 s
 * @param objects the number of objects
 * @param changes updates per second
 */
public record ShardFaultOptions(List<ShardFault> faults, int most, Duration lease, int objects, int changes) {
    public ShardFaultOptions {
        faults = List.copyOf(faults);
    }
}

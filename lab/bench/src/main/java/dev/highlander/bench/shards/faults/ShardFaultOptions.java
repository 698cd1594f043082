package dev.highlander.bench.shards.faults;

import java.time.Duration;
import java.util.List;

/**
 * A run of the suite.
 *
 * @param faults in their order
 * @param most how many workers there are when there are many
 * @param lease how long a silent worker keeps its keys, at least a second
 * @param objects how many there are
 * @param changes how many of them change in a second
 */
public record ShardFaultOptions(List<ShardFault> faults, int most, Duration lease, int objects, int changes) {
    /** Copies the list. */
    public ShardFaultOptions {
        faults = List.copyOf(faults);
    }
}

package dev.highlander.bench.operators;

import java.time.Duration;
import java.util.List;

/**
 * The settings of the operators benchmark.
 *
 * @param arrangements the arrangements to measure, in order
 * @param span the observation period of each event
 * @param objects the number of objects
 * @param rate updates per second
 * @param flags the cluster's JVM flags
 */
public record OperatorsOptions(List<Arrangement> arrangements, Duration span, int objects, int rate,
        List<String> flags) {
    public OperatorsOptions {
        arrangements = List.copyOf(arrangements);
        flags = List.copyOf(flags);
    }
}

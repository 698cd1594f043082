package dev.highlander.bench.operators;

import java.time.Duration;
import java.util.List;

/**
 * What is measured.
 *
 * @param arrangements which, in this order
 * @param span how long each event is watched
 * @param objects how many there are
 * @param rate how many of them change in a second
 * @param flags of the cluster's JVM
 */
public record OperatorsOptions(List<Arrangement> arrangements, Duration span, int objects, int rate,
        List<String> flags) {
    /** Copies the lists. */
    public OperatorsOptions {
        arrangements = List.copyOf(arrangements);
        flags = List.copyOf(flags);
    }
}

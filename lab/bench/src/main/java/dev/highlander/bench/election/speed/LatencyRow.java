package dev.highlander.bench.election.speed;

import dev.highlander.bench.load.Histogram;
import java.util.List;

/**
 * The latency of one lease operation on one store.
 *
 * @param store the store's name
 * @param step the operation
 * @param count the number of operations in all rounds
 * @param p50 the median of the rounds' medians, in milliseconds
 * @param p99 the median of the rounds' 99th percentiles, in milliseconds
 * @param max the overall maximum, in milliseconds
 */
public record LatencyRow(String store, String step, long count, double p50, double p99, double max) {
    private static final double NANOS_PER_MILLI = 1e6;

    /** Summarizes one or more rounds. */
    static LatencyRow of(String store, String step, List<Histogram> rounds) {
        return new LatencyRow(store, step, rounds.stream().mapToLong(Histogram::count).sum(),
                Percentiles.median(rounds.stream().map(round -> round.percentile(0.5) / NANOS_PER_MILLI).toList()),
                Percentiles.median(rounds.stream().map(round -> round.percentile(0.99) / NANOS_PER_MILLI).toList()),
                rounds.stream().mapToLong(Histogram::max).max().orElse(0) / NANOS_PER_MILLI);
    }
}

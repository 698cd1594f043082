package dev.highlander.bench.api;

import dev.highlander.bench.load.Histogram;
import dev.highlander.bench.load.Measured;
import java.util.List;
import java.util.function.ToDoubleFunction;

/**
 * The results of one phase on one server. All values except the count are medians of the rounds.
 *
 * @param count the number of measured requests in all rounds
 * @param rate requests per second
 * @param p50 the median latency, in milliseconds
 * @param p90 the 90th percentile, in milliseconds
 * @param p99 the 99th percentile, in milliseconds
 * @param max the maximum latency, in milliseconds
 * @param processorMicros the server's CPU time per request, in microseconds, which is the value least affected by
 *     background load; 0 if unknown
 */
public record Figures(long count, double rate, double p50, double p90, double p99, double max,
        double processorMicros) {
    private static final double NANOS_PER_MILLI = 1e6;

    /** Summarizes one or more rounds. */
    static Figures of(List<Measured> rounds) {
        return new Figures(rounds.stream().mapToLong(round -> round.latencies().count()).sum(),
                median(rounds, Measured::rate),
                median(rounds, round -> millis(round.latencies(), 0.5)),
                median(rounds, round -> millis(round.latencies(), 0.9)),
                median(rounds, round -> millis(round.latencies(), 0.99)),
                median(rounds, round -> round.latencies().max() / NANOS_PER_MILLI),
                median(rounds, Measured::processorMicros));
    }

    private static double millis(Histogram latencies, double share) {
        return latencies.percentile(share) / NANOS_PER_MILLI;
    }

    static double median(List<Measured> rounds, ToDoubleFunction<Measured> figure) {
        double[] sorted = rounds.stream().mapToDouble(figure).sorted().toArray();
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }
}

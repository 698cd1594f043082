package dev.highlander.bench.load;

import java.time.Duration;

/**
 * The result of one load run.
 *
 * @param latencies the times from sending each request to the end of its response
 * @param elapsed the time from the first request to the last response
 * @param processor the server's CPU time; zero if unknown
 */
public record Measured(Histogram latencies, Duration elapsed, Duration processor) {
    /** Creates a result without the server's CPU time. */
    public Measured(Histogram latencies, Duration elapsed) {
        this(latencies, elapsed, Duration.ZERO);
    }

    /** Returns a copy with the server's CPU time. */
    public Measured withProcessor(Duration taken) {
        return new Measured(latencies, elapsed, taken);
    }

    /** The server's CPU time per request, in microseconds; 0 if unknown. */
    public double processorMicros() {
        return latencies.count() == 0 ? 0 : processor.toNanos() / 1e3 / latencies.count();
    }

    /** Requests per second. */
    public double rate() {
        return elapsed.isZero() ? 0 : latencies.count() / (elapsed.toNanos() / 1e9);
    }
}

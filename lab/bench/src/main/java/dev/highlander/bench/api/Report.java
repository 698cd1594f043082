package dev.highlander.bench.api;

import java.time.Instant;
import java.util.List;

/**
 * The results of an API benchmark.
 *
 * @param began the start time
 * @param machine the machine on which it ran
 * @param options the run's settings
 * @param subject the server under test
 * @param peer the baseline server
 * @param yardstick the kind of baseline
 * @param phases the results, in the order of measurement
 */
public record Report(Instant began, Machine machine, RunOptions options, ServerFacts subject, ServerFacts peer,
        Yardstick yardstick,
        List<PhaseResult> phases) {
    public Report {
        phases = List.copyOf(phases);
    }
}

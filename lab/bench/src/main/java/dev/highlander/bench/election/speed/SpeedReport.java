package dev.highlander.bench.election.speed;

import dev.highlander.bench.api.Machine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The results of the election benchmark.
 *
 * @param began the start time
 * @param elapsed the total duration
 * @param machine the machine on which it ran
 * @param options the run's settings
 * @param latencies the latencies of lease operations
 * @param gaps the failover times
 * @param costs the costs of holding leases
 * @param settings one line on the configuration of each compared library
 * @param missing the measurements that were skipped or failed
 */
public record SpeedReport(Instant began, Duration elapsed, Machine machine, SpeedOptions options,
        List<LatencyRow> latencies, List<GapRow> gaps, List<CostRow> costs, List<String> settings,
        List<Missing> missing) {
    public SpeedReport {
        latencies = List.copyOf(latencies);
        gaps = List.copyOf(gaps);
        costs = List.copyOf(costs);
        settings = List.copyOf(settings);
        missing = List.copyOf(missing);
    }

    /** Whether a measurement failed, as opposed to being skipped. */
    public boolean hasFailed() {
        return missing.stream().anyMatch(Missing::failed);
    }
}

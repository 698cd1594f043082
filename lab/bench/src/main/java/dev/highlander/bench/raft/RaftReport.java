package dev.highlander.bench.raft;

import dev.highlander.bench.api.Machine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The results of the Raft benchmark.
 *
 * @param began the start time
 * @param elapsed the total duration
 * @param machine the machine on which it ran
 * @param options the run's settings
 * @param failOvers the results of killing the leader
 * @param transfers the results of leadership transfers; at most one row
 * @param idles the resource use of idle nodes
 * @param writes the write throughput and latency
 * @param settings lines that describe the nodes' configuration
 * @param missing the measurements that were skipped or failed
 */
public record RaftReport(Instant began, Duration elapsed, Machine machine, RaftBenchOptions options,
        List<FailOverRow> failOvers, List<TransferRow> transfers, List<IdleRow> idles, List<WriteRow> writes,
        List<String> settings, List<Missing> missing) {
    public RaftReport {
        failOvers = List.copyOf(failOvers);
        transfers = List.copyOf(transfers);
        idles = List.copyOf(idles);
        writes = List.copyOf(writes);
        settings = List.copyOf(settings);
        missing = List.copyOf(missing);
    }

    /**
     * A measurement that was skipped or failed.
     *
     * @param what the measurement
     * @param why the reason, in one line
     * @param failed true for a failure, false for a missing prerequisite
     */
    public record Missing(String what, String why, boolean failed) {}

    /** Whether a measurement failed, as opposed to being skipped. */
    public boolean hasFailed() {
        return missing.stream().anyMatch(Missing::failed);
    }
}

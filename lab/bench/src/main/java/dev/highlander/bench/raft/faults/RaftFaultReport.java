package dev.highlander.bench.raft.faults;

import dev.highlander.bench.api.Machine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The results of the Raft fault suite.
 *
 * @param began the start time
 * @param elapsed the total duration
 * @param machine the machine on which it ran
 * @param options the suite's settings
 * @param rows one result per fault, in order
 */
public record RaftFaultReport(Instant began, Duration elapsed, Machine machine, RaftFaultOptions options,
        List<RaftFaultRow> rows) {
    public RaftFaultReport {
        rows = List.copyOf(rows);
    }

    /** Whether no run violated a guarantee. */
    public boolean isClean() {
        return rows.stream().allMatch(row -> row.faults().isEmpty());
    }

    /** Whether every requested fault could be run. */
    public boolean isComplete() {
        return rows.stream().allMatch(row -> row.notRun() == null);
    }
}

package dev.highlander.bench.election.faults;

import dev.highlander.bench.api.Machine;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * The results of the election fault suite.
 *
 * @param began the start time
 * @param elapsed the total duration
 * @param machine the machine on which it ran
 * @param options the suite's settings
 * @param rows the results, ordered by store and then by fault
 */
public record FaultReport(Instant began, Duration elapsed, Machine machine, FaultOptions options,
        List<FaultRow> rows) {
    public FaultReport {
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

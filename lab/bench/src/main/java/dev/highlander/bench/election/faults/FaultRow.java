package dev.highlander.bench.election.faults;

import dev.highlander.bench.election.witness.Checker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The results of one fault on one store.
 *
 * @param fault the fault
 * @param store the store's name
 * @param fenced whether the witness rejected stale epochs
 * @param runs the result of each run
 * @param notRun why some or all runs were skipped; null if none was
 */
public record FaultRow(Fault fault, String store, boolean fenced, List<FaultRun> runs, @Nullable String notRun) {
    public FaultRow {
        runs = List.copyOf(runs);
    }

    /** The counts summed over all runs. */
    public Checker.Tally tally() {
        return runs.stream().map(FaultRun::tally).reduce(Checker.Tally.NONE, Checker.Tally::plus);
    }

    /** The number of runs without the expected outcome. */
    public long misses() {
        return runs.stream().filter(run -> !run.reachedOutcome()).count();
    }

    /** The gaps in ascending order. */
    public List<Duration> gaps() {
        return runs.stream().flatMap(run -> run.gap().stream()).sorted().toList();
    }

    /**
     * A percentile of the gaps, by the nearest-rank method.
     *
     * @param part from 0 to 1
     */
    public Optional<Duration> gap(double part) {
        List<Duration> gaps = gaps();
        return gaps.isEmpty()
                ? Optional.empty()
                : Optional.of(gaps.get(Math.max(0, (int) Math.ceil(part * gaps.size()) - 1)));
    }

    /** The runs' distinct notes on how the fault was injected. */
    public Optional<String> how() {
        return runs.stream().flatMap(run -> Optional.ofNullable(run.how()).stream()).distinct()
                .reduce((one, other) -> one + "; " + other);
    }

    /** A short label for each violated guarantee. */
    public List<String> faults() {
        List<String> faults = new ArrayList<>();
        Checker.Tally tally = tally();
        // Without fencing, a late write is expected from an owner that was paused after its check.
        if (tally.doubles() > 0 && (fenced || !fault.stopsOwner())) {
            faults.add("DOUBLE EFFECTS");
        }
        if (tally.regressions() > 0) {
            faults.add("EPOCH REGRESSION");
        }
        if (misses() > 0) {
            faults.add(switch (fault.outcome()) {
                case TAKEN_OVER -> "NOT TAKEN OVER";
                case OWNED_AGAIN -> "NOT OWNED AGAIN";
                case KEPT -> "OWNER CHANGED";
            } + (misses() < runs.size() ? " %s×".formatted(misses()) : ""));
        }
        return faults;
    }
}

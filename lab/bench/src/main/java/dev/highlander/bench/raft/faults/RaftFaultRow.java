package dev.highlander.bench.raft.faults;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The results of all runs of one fault.
 *
 * @param fault the fault
 * @param isolation the kind of network used; empty if no group was started
 * @param runs the result of each run
 * @param notRun why some or all runs were skipped; null if none was
 */
public record RaftFaultRow(RaftFault fault, String isolation, List<RaftFaultRun> runs, @Nullable String notRun) {
    public RaftFaultRow {
        runs = List.copyOf(runs);
    }

    /** The total number of client operations. */
    public int operations() {
        return runs.stream().mapToInt(RaftFaultRun::operations).sum();
    }

    /** The total number of operations with an unknown outcome. */
    public int unknown() {
        return runs.stream().mapToInt(RaftFaultRun::unknown).sum();
    }

    /** The total number of violations. */
    public int violations() {
        return runs.stream().mapToInt(run -> run.violations().size()).sum();
    }

    /** A nearest-rank percentile, from 0 to 1, of the time without acknowledged writes. */
    public Optional<Duration> withoutWrites(double part) {
        return rank(RaftFaultRun::withoutWrites, part);
    }

    /** A nearest-rank percentile, from 0 to 1, of the time without an owner. */
    public Optional<Duration> withoutOwner(double part) {
        return rank(RaftFaultRun::withoutOwner, part);
    }

    private Optional<Duration> rank(Function<RaftFaultRun, Duration> figure, double part) {
        List<Duration> sorted = runs.stream().map(figure).sorted().toList();
        return sorted.isEmpty()
                ? Optional.empty()
                : Optional.of(sorted.get(Math.max(0, (int) Math.ceil(part * sorted.size()) - 1)));
    }

    /** The runs' distinct notes on how the fault was injected. */
    public Optional<String> how() {
        return runs.stream().flatMap(run -> Optional.ofNullable(run.how()).stream()).distinct()
                .reduce((one, other) -> one + "; " + other);
    }

    /** A short label for each violated guarantee. */
    public List<String> faults() {
        List<String> faults = new ArrayList<>();
        if (violations() > 0) {
            faults.add("VIOLATIONS");
        }
        count(runs.stream().filter(run -> !run.reached()).count(), fault.outcome().missed(), faults);
        count(runs.stream().filter(run -> !run.goesOn()).count(), RaftFault.Outcome.GOES_ON.missed(), faults);
        return faults;
    }

    private void count(long times, String what, List<String> faults) {
        if (times > 0) {
            faults.add(what + (times < runs.size() ? " %s×".formatted(times) : ""));
        }
    }
}

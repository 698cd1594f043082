package dev.highlander.bench.raft;

import dev.highlander.bench.api.Aim;
import dev.highlander.bench.election.speed.Percentiles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * The results of repeatedly killing the Raft leader.
 *
 * @param restarted whether a follower was restarted one second before each kill
 * @param runs the result of each kill
 */
public record FailOverRow(boolean restarted, List<FailOverRun> runs) {
    private static final double MEDIAN_BOUND = 300;
    private static final double P99_BOUND = 600;

    public FailOverRow {
        runs = List.copyOf(runs);
    }

    /** The label in the table. */
    String title() {
        return restarted ? "kill -9, another restarted 1 s before" : "kill -9 of the leader";
    }

    /** A percentile of the write outage, in milliseconds; empty without runs. */
    Optional<Double> gap(double part) {
        return part(run -> Optional.of(run.gap()), part);
    }

    /** A percentile of one stage of the outage, in milliseconds, over the runs in which it was observed. */
    Optional<Double> part(Function<FailOverRun, Optional<Duration>> of, double part) {
        return Percentiles.of(
                runs.stream().flatMap(run -> of.apply(run).stream()).map(found -> found.toNanos() / 1e6).toList(),
                part);
    }

    /** The number of failovers that took more than one term. */
    long furtherTerms() {
        return runs.stream().filter(run -> run.terms() > 1).count();
    }

    /** The performance targets. */
    List<Aim> aims() {
        return java.util.stream.Stream.concat(
                gap(0.5).map(found -> new Aim("p50", found, MEDIAN_BOUND, false, " ms")).stream(),
                gap(0.99).map(found -> new Aim("p99", found, P99_BOUND, false, " ms")).stream()).toList();
    }
}

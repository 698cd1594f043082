package dev.highlander.bench.raft;

import dev.highlander.bench.api.Aim;
import dev.highlander.bench.election.speed.Percentiles;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The results of planned leadership transfers.
 *
 * @param gaps the write outage of each successful transfer
 * @param failed the number of transfers that failed and were retried, for example because another node won the election
 */
public record TransferRow(List<Duration> gaps, int failed) {
    private static final double BOUND = 100;

    public TransferRow {
        gaps = List.copyOf(gaps);
    }

    /** A percentile of the write outage, in milliseconds; empty without runs. */
    Optional<Double> gap(double part) {
        return Percentiles.of(gaps.stream().map(gap -> gap.toNanos() / 1e6).toList(), part);
    }

    /** The performance targets. */
    List<Aim> aims() {
        return gap(0.99).map(found -> new Aim("p99", found, BOUND, false, " ms")).stream().toList();
    }
}

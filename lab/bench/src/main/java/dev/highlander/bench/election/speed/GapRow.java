package dev.highlander.bench.election.speed;

import dev.highlander.bench.api.Aim;
import dev.highlander.bench.election.server.StoreKind;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The failover results for one scenario, store and library.
 *
 * @param part the scenario
 * @param store the server's name
 * @param kind the kind of store; null for the in-process store
 * @param library the library's name
 * @param ours whether the library is Highlander, which has targets
 * @param ttl the leases' TTL
 * @param runs the result of each run
 * @param note a remark for the report; may be null
 */
public record GapRow(Part part, String store, @Nullable StoreKind kind, String library, boolean ours, Duration ttl,
        List<GapRun> runs, @Nullable String note) {
    private static final double HAND_OVER_MILLIS = 50;
    private static final double SESSION_MILLIS = 200;
    private static final double WAKE_UP_MILLIS = 100;
    private static final double NANOS_PER_MILLI = 1e6;

    public GapRow {
        runs = List.copyOf(runs);
    }

    /** A percentile of the takeover time, in milliseconds; empty if there was no takeover. */
    public Optional<Double> takeOver(double part) {
        return Percentiles.of(runs.stream().flatMap(run -> run.takeOver().stream()).map(GapRow::millis).toList(), part);
    }

    /** A percentile of the time without writes, in milliseconds; empty if it was not measured. */
    public Optional<Double> idle(double part) {
        return Percentiles.of(runs.stream().flatMap(run -> run.idle().stream()).map(GapRow::millis).toList(), part);
    }

    /** The number of writes by an old owner after its successor's first. */
    public long doubles() {
        return runs.stream().mapToLong(GapRun::doubles).sum();
    }

    /** The number of runs without a takeover. */
    public long missed() {
        return runs.stream().filter(run -> run.takeOver().isEmpty()).count();
    }

    /**
     * The p99 target for the time without writes or, if that was not measured, the takeover time. Empty for other
     * libraries and for scenarios without a target.
     */
    public Optional<Aim> aim() {
        Optional<Double> found = idle(0.99).or(() -> takeOver(0.99));
        if (!ours || found.isEmpty()) {
            return Optional.empty();
        }
        return switch (part) {
            case HAND_OVER -> Optional.of(aim(found.get(), HAND_OVER_MILLIS));
            case KILL -> Optional.of(aim(found.get(), kind == StoreKind.POSTGRES
                    ? SESSION_MILLIS
                    : ttl.toMillis() + WAKE_UP_MILLIS));
            case LATENCY, PARTITION, COST, SUCCESSION -> Optional.empty();
        };
    }

    /** Any run without a takeover misses the target. */
    private Aim aim(double found, double bound) {
        return new Aim("p99", missed() > 0 ? Double.POSITIVE_INFINITY : found, bound, false, " ms");
    }

    private static double millis(Duration duration) {
        return duration.toNanos() / NANOS_PER_MILLI;
    }
}

package dev.highlander.bench.election.speed;

import dev.highlander.bench.api.Aim;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The cost of holding a number of leases. Rates are medians of the rounds.
 *
 * @param store the server's name
 * @param wanted the number of leases to hold
 * @param held the number held at the end
 * @param processor the holder's CPU use, as a fraction of one core
 * @param batches requests per second, counted by the holder
 * @param requests requests per second, counted by the store; empty if unavailable
 * @param operations the store's commands, row writes or requests per second; empty if unavailable
 * @param changes ownership changes during the measurement, which should be 0
 * @param note a remark for the report; may be null
 */
public record CostRow(String store, int wanted, int held, double processor, double batches, Optional<Double> requests,
        Optional<Double> operations, long changes, @Nullable String note) {
    private static final int MANY = 10_000;
    private static final double MOST_PERCENT = 15;

    /** The target: 10,000 leases on 15% of a core. Empty for fewer leases. */
    public Optional<Aim> aim() {
        return wanted < MANY
                ? Optional.empty()
                : Optional.of(
                        new Aim("cpu", held < wanted ? Double.POSITIVE_INFINITY : processor * 100, MOST_PERCENT, false,
                                " %"));
    }
}

package dev.highlander.ownership.simulator;

import java.time.Duration;
import java.util.List;
import java.util.Locale;

/**
 * The result of a {@link Campaign}.
 *
 * @param seeds the number of schedules run
 * @param failures the first few failing schedules, each replayed with its history
 * @param failed the number of schedules that violated an invariant
 * @param virtualSeconds the total simulated time
 * @param tally the event counts of all schedules
 * @param elapsed the wall-clock duration
 */
public record CampaignResult(long seeds, List<SimulationResult> failures, long failed, double virtualSeconds,
        Tally tally,
        Duration elapsed) {
    /** Whether no schedule violated an invariant. */
    public boolean passed() {
        return failed == 0;
    }

    /** Schedules per second. */
    public double rate() {
        return seeds / Math.max(1e-9, elapsed.toNanos() / 1e9);
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT,
                "%,d schedules, %,d violating, %,.0f virtual hours in %.1f s (%,.0f schedules/s); %s",
                seeds, failed,
                virtualSeconds / 3600, elapsed.toNanos() / 1e9, rate(), tally);
    }
}

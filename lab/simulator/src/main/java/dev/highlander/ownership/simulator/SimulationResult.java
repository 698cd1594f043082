package dev.highlander.ownership.simulator;

import java.util.List;
import java.util.Locale;
import java.util.StringJoiner;

/**
 * The result of one simulation.
 *
 * @param seed the seed
 * @param store the modelled store
 * @param scenario a description of the parameters drawn from the seed
 * @param virtualSeconds the simulated duration
 * @param violations the first ten invariant violations
 * @param tally the event counts
 * @param history the end of the event trace, one line per event; empty unless recorded
 */
public record SimulationResult(long seed, StoreKind store, String scenario, double virtualSeconds,
        List<Violation> violations,
        Tally tally,
        List<String> history) {
    /** Whether no invariant was violated. */
    public boolean passed() {
        return violations.isEmpty();
    }

    /** The command that replays this schedule. */
    public String command() {
        return "./highlander bench simulate --store " + store.label() + " --seed " + seed;
    }

    /** A multi-line report with the history, the violations and the replay command. */
    public String report() {
        StringJoiner report = new StringJoiner("\n");
        report.add(store.label() + ", seed " + seed + ": " + scenario);
        history.forEach(report::add);
        report.add(String.format(Locale.ROOT, "%.1f virtual seconds: %s", virtualSeconds, tally));
        violations.forEach(violation -> report.add("VIOLATION " + violation));
        report.add((passed() ? "passed" : "FAILED") + "; again with: " + command());
        return report.toString();
    }
}

package dev.highlander.bench.failover;

import static java.util.Objects.requireNonNullElse;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Compares reported statuses with the heartbeats, and finds those that stay wrong for longer than a limit. Not thread-safe. */
final class StatusChecker {
    private final Duration limit;
    /** How long each currently wrong status has been wrong. */
    private final Map<String, Duration> wrongFor = new HashMap<>();
    /** The time of each status's last reading since the last suspension. */
    private final Map<String, Duration> lastReading = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private Duration longest = Duration.ZERO;
    private long comparisons;

    /** What a status says. Its holder is a pod's name, or empty. */
    record Reported(String holder, boolean active, boolean healthy) {}

    /**
     * A workload's actual state.
     *
     * @param holder the pod whose program writes heartbeats, or empty
     * @param cron whether it is a cron job, which is active and healthy between runs too
     * @param undisturbed whether no fault affects its nodes and pods, and no scheduled run is late
     */
    record Actual(String holder, boolean cron, boolean undisturbed) {}

    StatusChecker(Duration limit) {
        this.limit = limit;
    }

    /** Takes one reading of one status, and returns the violation if this reading is the first beyond the limit. */
    Optional<String> compare(Duration at, String subject, Reported reported, Actual actual) {
        comparisons++;
        Optional<String> error = error(reported, actual);
        Duration previous = lastReading.put(subject, at);
        if (error.isEmpty()) {
            wrongFor.remove(subject);
            return Optional.empty();
        }
        Duration before = wrongFor.get(subject);
        Duration length = before == null ? Duration.ZERO : before.plus(at.minus(requireNonNullElse(previous, at)));
        wrongFor.put(subject, length);
        longest = length.compareTo(longest) > 0 ? length : longest;
        if (length.compareTo(limit) <= 0 || (before != null && before.compareTo(limit) > 0)) {
            return Optional.empty();
        }
        violations.add(subject + " was wrong for more than " + limit.toSeconds() + " s: " + error.get());
        return Optional.of(violations.getLast());
    }

    /**
     * Stops counting time until the next reading, because statuses cannot be updated without an API server and a
     * leader.
     */
    void suspend() {
        lastReading.clear();
    }

    boolean allAreRight() {
        return wrongFor.isEmpty();
    }

    Verdict verdict() {
        return new Verdict("status", "%s readings; wrong for %s s at most, of %s s allowed".formatted(comparisons,
                longest.toSeconds(), limit.toSeconds()), List.copyOf(violations));
    }

    private static Optional<String> error(Reported reported, Actual actual) {
        boolean active = actual.cron || !actual.holder.isEmpty();
        String runs = actual.holder.isEmpty() ? "no program runs" : "the program runs in " + actual.holder;
        if (!reported.holder.equals(actual.holder)) {
            return Optional.of("the holder is '" + reported.holder + "', but " + runs);
        }
        if (reported.active != active) {
            return Optional.of("active is " + reported.active + ", but " + runs);
        }
        // While a fault lasts, a workload whose program runs may lack a standby or a ready node.
        if (reported.healthy ? !active : active && actual.undisturbed) {
            return Optional.of("healthy is " + reported.healthy + ", but " + runs);
        }
        return Optional.empty();
    }
}

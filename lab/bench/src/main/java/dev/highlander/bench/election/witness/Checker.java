package dev.highlander.bench.election.witness;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.HolderId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Checks the witness's history incrementally for violations of mutual exclusion. An <em>effect</em> is an owner's
 * write.
 * <ul>
 * <li>A <em>double effect</em> was accepted although the witness had seen a higher epoch, or the same epoch from
 *     another holder.
 * <li>A <em>stale effect</em> is such a write that the fence rejected.
 * <li>An <em>epoch regression</em> means that two holders have the same epoch, or that a contender's new epoch is not
 *     above its previous one. An old epoch that merely arrives late is not a regression, since its holder may have been
 *     paused.
 * <li>A <em>change of owner</em> is the first effect with a new highest epoch.
 * </ul>
 */
public final class Checker {
    /**
     * The checker's counts.
     *
     * @param effects accepted effects
     * @param doubles double effects
     * @param stale rejected effects and attempts to raise the fence
     * @param regressions epoch regressions
     * @param changes changes of owner, not counting the first owner
     */
    public record Tally(long effects, long doubles, long stale, long regressions, long changes) {
        /** All counts zero. */
        public static final Tally NONE = new Tally(0, 0, 0, 0, 0);

        /** The difference from an earlier tally. */
        public Tally since(Tally earlier) {
            return new Tally(effects - earlier.effects, doubles - earlier.doubles, stale - earlier.stale,
                    regressions - earlier.regressions, changes - earlier.changes);
        }

        /** The sum of two tallies. */
        public Tally plus(Tally other) {
            return new Tally(effects + other.effects, doubles + other.doubles, stale + other.stale,
                    regressions + other.regressions, changes + other.changes);
        }
    }

    private final Map<Epoch, HolderId> claims = new HashMap<>();
    private final Map<String, HolderId> latestClaims = new HashMap<>();
    private final Map<HolderId, Epoch> epochs = new HashMap<>();
    private final List<String> violations = new ArrayList<>();
    private long[] instants = new long[1024];
    private int effects;
    private long doubles;
    private long stale;
    private long regressions;
    private long changes;
    private Epoch highest = Epoch.NONE;
    private Epoch highestActed = Epoch.NONE;

    /** Checks the next entries of the history. */
    public void read(List<Sighting> next) {
        next.forEach(this::read);
    }

    /** Checks the next entry of the history. */
    public void read(Sighting sighting) {
        HolderId owner = claims.putIfAbsent(sighting.epoch(), sighting.holder());
        boolean shared = owner != null && !owner.equals(sighting.holder());
        if (epochs.putIfAbsent(sighting.holder(), sighting.epoch()) == null) {
            claimed(sighting, shared);
        }
        if (!sighting.accepted()) {
            stale++;
        } else if (sighting.kind() == Sighting.Kind.EFFECT) {
            if (highest.isAfter(sighting.epoch()) || shared) {
                doubles++;
                violations.add("double effect: " + sighting.line() + ", after epoch " + highest
                        + (shared ? " of " + owner : ""));
            }
            acted(sighting);
        }
        if (sighting.accepted()) {
            highest = highest.max(sighting.epoch());
        }
    }

    private void claimed(Sighting sighting, boolean shared) {
        HolderId earlier = latestClaims.put(sighting.holder().name(), sighting.holder());
        Epoch before = earlier == null ? Epoch.NONE : epochs.getOrDefault(earlier, Epoch.NONE);
        if (shared || !sighting.epoch().isAfter(before)) {
            regressions++;
            violations.add("epoch regression: " + sighting.line() + (shared
                    ? ", and so had " + claims.get(sighting.epoch())
                    : ", after its epoch " + before));
        }
    }

    private void acted(Sighting sighting) {
        if (effects == instants.length) {
            instants = Arrays.copyOf(instants, 2 * effects);
        }
        instants[effects++] = sighting.nanos();
        if (sighting.epoch().isAfter(highestActed)) {
            if (!highestActed.equals(Epoch.NONE)) {
                changes++;
            }
            highestActed = sighting.epoch();
        }
    }

    /** The counts so far. */
    public Tally tally() {
        return new Tally(effects, doubles, stale, regressions, changes);
    }

    /** Descriptions of the violations, in order. */
    public List<String> violations() {
        return List.copyOf(violations);
    }

    /** The highest epoch with an accepted effect; {@link Epoch#NONE} if there is none. */
    public Epoch epoch() {
        return highestActed;
    }

    /**
     * The longest interval between consecutive effects that overlaps a period.
     *
     * @param from the period's start, by the machine's monotonic clock
     * @param to its end
     * @return empty if there is no effect at or after the period's end
     */
    public Optional<Duration> longestGap(long from, long to) {
        long longest = -1;
        for (int i = 1; i < effects; i++) {
            if (instants[i] - from >= 0 && instants[i - 1] - to <= 0) {
                longest = Math.max(longest, instants[i] - instants[i - 1]);
            }
        }
        boolean ended = effects > 0 && instants[effects - 1] - to >= 0;
        return longest < 0 || !ended ? Optional.empty() : Optional.of(Duration.ofNanos(longest));
    }
}

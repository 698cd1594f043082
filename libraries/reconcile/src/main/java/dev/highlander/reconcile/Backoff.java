package dev.highlander.reconcile;

import dev.highlander.ownership.internal.ExponentialBackoff;
import java.time.Duration;

/**
 * Exponential backoff with jitter. The delay after the n-th consecutive failure is {@code initial · factor^(n-1)},
 * capped at {@code max}. Jitter lengthens it, so that operations that failed together do not retry together.
 *
 * @param initial the delay after the first failure; positive
 * @param factor the multiplier for each further failure, at least 1
 * @param max the cap before jitter, at least {@code initial}
 * @param jitter the largest fraction that is added at random, 0 to 1
 */
public record Backoff(Duration initial, double factor, Duration max, double jitter) {
    /** Doubles from 5 ms to 1 min, with 10% jitter. Suitable for both conflicts and outages. */
    public static final Backoff STANDARD = new Backoff(Duration.ofMillis(5), 2, Duration.ofMinutes(1), 0.1);

    public Backoff {
        if (!initial.isPositive() || max.compareTo(initial) < 0 || !(factor >= 1) || !(jitter >= 0 && jitter <= 1)) {
            throw new IllegalArgumentException(
                    "back-off needs 0 < initial <= max, factor >= 1, 0 <= jitter <= 1; found initial="
                            + initial + " factor=" + factor + " max=" + max + " jitter=" + jitter);
        }
    }

    /**
     * Returns the delay before the next retry.
     *
     * @param failures the number of consecutive failures, at least 1
     * @param chance a random number in [0, 1) for the jitter
     */
    public Duration delay(int failures, double chance) {
        if (failures < 1) {
            throw new IllegalArgumentException("failures is " + failures + "; expected at least 1");
        }
        long nanos = new ExponentialBackoff(initial, factor, max).delay(failures).toNanos();
        return Duration.ofNanos((long) (nanos * (1 + jitter * chance)));
    }
}

package dev.highlander.ownership.internal;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * A value that another process writes, and when this process first saw it. A lease or heartbeat has expired once it has
 * been observed unchanged for its duration, so the clocks of two machines are never compared. All times are readings of
 * one monotonic clock, in nanoseconds.
 *
 * @param value compared with {@code equals}
 * @param since a reading taken after the value was received
 */
public record Observation<T>(T value, long since) {
    /** The previous observation if the value is unchanged, otherwise one that begins now. */
    public static <T> Observation<T> of(T value, @Nullable Observation<T> previous, long now) {
        return previous != null && previous.value.equals(value) ? previous : new Observation<>(value, now);
    }

    /** For how long the value has been unchanged. */
    public Duration age(long now) {
        return Duration.ofNanos(now - since);
    }

    /** How much longer the value must stay unchanged to expire; zero once it has. */
    public Duration remaining(Duration duration, long now) {
        Duration remaining = duration.minus(age(now));
        return remaining.isNegative() ? Duration.ZERO : remaining;
    }

    /** Whether the value has been unchanged for the whole duration. */
    public boolean isExpired(Duration duration, long now) {
        return remaining(duration, now).isZero();
    }
}

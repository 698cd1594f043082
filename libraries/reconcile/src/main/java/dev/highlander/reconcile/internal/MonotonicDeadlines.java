package dev.highlander.reconcile.internal;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;

/** See {@link Deadlines#monotonic}. */
final class MonotonicDeadlines implements Deadlines {
    /** A stored time is rounded to a second, and the two clocks are not read at the same instant. */
    private static final Duration TOLERANCE = Duration.ofSeconds(2);
    private static final int REMEMBERED = 64;

    private final TimeSource time;
    /** By deadline, the least recently used first. Guarded by this. */
    private final LinkedHashMap<Instant, Countdown> countdowns = new LinkedHashMap<>(2, 0.75f, true);

    private record Countdown(Duration left, long since) {}

    MonotonicDeadlines(TimeSource time) {
        this.time = time;
    }

    @Override
    public synchronized Instant corrected(Instant deadline, Duration length, Instant now) {
        Countdown countdown = countdowns.computeIfAbsent(deadline,
                end -> new Countdown(Collections.min(List.of(Duration.between(now, end), length)), time.nanos()));
        if (countdowns.size() > REMEMBERED) {
            countdowns.pollFirstEntry();
        }
        Instant counted = now.plus(countdown.left.minus(time.since(countdown.since)));
        return counted.plus(TOLERANCE).isBefore(deadline) ? counted : deadline;
    }
}

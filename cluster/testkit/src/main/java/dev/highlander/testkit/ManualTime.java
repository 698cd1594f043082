package dev.highlander.testkit;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A clock that advances only when the test says so.
 *
 * <p>Timers run on the advancing thread, in the order in which they are due, and each sees the clock at its own due time. That
 * includes timers that they set. The wall clock of {@link #clock} advances too. Any thread may read the clock and set timers,
 * but only one may advance it.
 */
public final class ManualTime implements TimeSource {
    /** Readings overflow after the first hour, to expose code that compares them instead of their differences. */
    private static final long ORIGIN = Long.MAX_VALUE - Duration.ofHours(1).toNanos();

    private record Timer(long due, long number, Runnable action) {}

    // The fields below are guarded by this.
    private final TreeSet<Timer> timers = new TreeSet<>(
            Comparator.comparingLong(Timer::due).thenComparingLong(Timer::number));
    private final Instant start;
    private long elapsed;
    private long timersSet;
    private Duration wallStep = Duration.ZERO;

    /** Starts the wall clock at 2026-01-01T12:00:00Z. */
    public ManualTime() {
        this(Instant.parse("2026-01-01T12:00:00Z"));
    }

    /** Starts the wall clock at the given instant. */
    public ManualTime(Instant start) {
        this.start = start;
    }

    @Override
    public synchronized long nanos() {
        return ORIGIN + elapsed;
    }

    @Override
    public synchronized Cancellable after(Duration delay, Runnable action) {
        Timer timer = new Timer(elapsed + Math.max(0, delay.toNanos()), timersSet++, action);
        timers.add(timer);
        return () -> cancel(timer);
    }

    private synchronized void cancel(Timer timer) {
        timers.remove(timer);
    }

    /** Returns a wall clock that advances with this one. */
    public InstantSource clock() {
        return this::instant;
    }

    private synchronized Instant instant() {
        return start.plusNanos(elapsed).plus(wallStep);
    }

    /** Steps the wall clock forward, or back if negative. The monotonic clock is unaffected. */
    public synchronized void stepWallClock(Duration by) {
        wallStep = wallStep.plus(by);
    }

    /**
     * Advances the clock and runs the timers that fall due.
     *
     * @param duration must not be negative
     */
    public void advance(Duration duration) {
        if (duration.isNegative()) {
            throw new IllegalArgumentException("time does not go back: " + duration);
        }
        long end = end(duration);
        for (Timer due = takeDue(end); due != null; due = takeDue(end)) {
            due.action.run();
        }
    }

    /** Advances the time as for a paused process: the timers that fell due run late, with the next {@link #advance}. */
    public synchronized void pause(Duration duration) {
        elapsed += duration.toNanos();
    }

    /** Returns the number of pending timers. */
    public synchronized int timers() {
        return timers.size();
    }

    private synchronized long end(Duration duration) {
        return elapsed + duration.toNanos();
    }

    private synchronized @Nullable Timer takeDue(long end) {
        if (timers.isEmpty() || timers.first().due() > end) {
            elapsed = Math.max(elapsed, end);
            return null;
        }
        Timer due = timers.removeFirst();
        elapsed = Math.max(elapsed, due.due());
        return due;
    }
}

package dev.highlander.reconcile.internal;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.time.Instant;

/** Keeps a wait whose end is stored as a time of day from growing when the clock is set back. */
@FunctionalInterface
public interface Deadlines {
    /** Takes each deadline as it is. */
    Deadlines WALL_CLOCK = (deadline, length, now) -> deadline;

    /**
     * When a wait ends by the clock as it is now. That is {@code deadline}, or earlier if the clock has been set back.
     *
     * @param length the whole wait, which limits what is left of it after a step that nobody saw
     */
    Instant corrected(Instant deadline, Duration length, Instant now);

    /** For the waits of one object. It counts each down on the monotonic clock from when it is first asked for it. Thread-safe. */
    static Deadlines monotonic(TimeSource time) {
        return new MonotonicDeadlines(time);
    }
}

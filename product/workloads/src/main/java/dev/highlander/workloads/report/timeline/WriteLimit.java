package dev.highlander.workloads.report.timeline;

import java.time.Duration;
import java.util.OptionalLong;

/** When one workload's timeline may be written: a second after a change, and by a token bucket. Times are monotonic nanoseconds. Not thread-safe. */
final class WriteLimit {
    /** Long enough for a release and the next grant to be one write. */
    private static final long DELAY = Duration.ofSeconds(1).toNanos();
    private static final long REFILL = Duration.ofMinutes(1).toNanos();
    private static final int BURST = 10;

    /** When the bucket will have all its tokens again. Each write takes one token, and so adds {@link #REFILL}. */
    private long fullAt;
    /** The time of the first change that is not written yet. */
    private OptionalLong changedAt = OptionalLong.empty();

    WriteLimit(long now) {
        fullAt = now;
    }

    /** Notes that there is something to write. Returns how long that write has to wait; zero if it is due. */
    Duration delay(long now) {
        if (changedAt.isEmpty()) {
            changedAt = OptionalLong.of(now);
        }
        long untilSettled = changedAt.getAsLong() + DELAY - now;
        long untilOneToken = untilFull(now) - (BURST - 1) * REFILL;
        return Duration.ofNanos(Math.max(0, Math.max(untilSettled, untilOneToken)));
    }

    void written(long now) {
        changedAt = OptionalLong.empty();
        fullAt = now + untilFull(now) + REFILL;
    }

    private long untilFull(long now) {
        return Math.max(0, fullAt - now);
    }
}

package dev.highlander.workloads.report.timeline;

import java.time.Duration;
import java.util.OptionalLong;

/** When one workload's timeline may be written: a second after a change, and by a token bucket. Times are monotonic nanoseconds. Not thread-safe. */
final class WriteLimit {
    /** Long enough for a release and the next grant to be one write. */
    private static final long DELAY = Duration.ofSeconds(1).toNanos();
    private static final long REFILL = Duration.ofMinutes(1).toNanos();
    private static final int BURST = 10;

    private long fullAt;
    private OptionalLong changedAt = OptionalLong.empty();

    WriteLimit(long now) {
        fullAt = now;
    }

    /** Notes that there is something to write. Returns how long that has to wait; zero if it is due. */
    Duration delay(long now) {
        changedAt = OptionalLong.of(changedAt.orElse(now));
        return Duration.ofNanos(
                Math.max(0, Math.max(changedAt.getAsLong() - now + DELAY, fullAt - now - (BURST - 1) * REFILL)));
    }

    void written(long now) {
        changedAt = OptionalLong.empty();
        fullAt = now + Math.max(0, fullAt - now) + REFILL;
    }
}

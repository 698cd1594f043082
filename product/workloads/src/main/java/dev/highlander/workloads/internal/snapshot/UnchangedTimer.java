package dev.highlander.workloads.internal.snapshot;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Measures on the monotonic clock how long a value has stayed the same. Thread-safe. */
public final class UnchangedTimer {
    private final TimeSource time;
    // Both guarded by this.
    private @Nullable Object value;
    private long since;

    public UnchangedTimer(TimeSource time) {
        this.time = time;
    }

    /** For how long every observation has been equal to this one; zero for a new value. */
    public synchronized Duration observe(Object current) {
        if (!current.equals(value)) {
            value = current;
            since = time.nanos();
            return Duration.ZERO;
        }
        return time.since(since);
    }

    /** The same while a condition holds. Otherwise zero, and the timer restarts. */
    public synchronized Duration observe(Object current, boolean condition) {
        if (!condition) {
            value = null;
            return Duration.ZERO;
        }
        return observe(current);
    }
}

package dev.highlander.workloads.base.api;

import dev.highlander.ownership.internal.Observation;
import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Measures on the monotonic clock how long a value has stayed the same. Thread-safe. */
public final class UnchangedTimer {
    private final TimeSource time;
    /** Guarded by this. */
    private @Nullable Observation<Object> last;

    public UnchangedTimer(TimeSource time) {
        this.time = time;
    }

    /** For how long every observation has been equal to this one; zero for a new value. */
    public synchronized Duration observe(Object current) {
        long now = time.nanos();
        last = Observation.of(current, last, now);
        return last.age(now);
    }

    /** The same while a condition holds. Otherwise zero, and the timer restarts. */
    public synchronized Duration observe(Object current, boolean condition) {
        if (!condition) {
            last = null;
            return Duration.ZERO;
        }
        return observe(current);
    }
}

package dev.highlander.reconcile.informer;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/**
 * Tells an informer when its periodic relist is due, which is at most once in five minutes. Only that informer's thread
 * uses it.
 */
final class ResyncTimer implements BooleanSupplier {
    private static final Duration PERIOD = Duration.ofMinutes(5);

    private final TimeSource time;
    private long last;

    ResyncTimer(TimeSource time) {
        this.time = time;
        this.last = time.nanos();
    }

    @Override
    public boolean getAsBoolean() {
        if (time.since(last).compareTo(PERIOD) < 0) {
            return false;
        }
        last = time.nanos();
        return true;
    }
}

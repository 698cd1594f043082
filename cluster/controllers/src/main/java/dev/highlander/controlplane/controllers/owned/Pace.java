package dev.highlander.controlplane.controllers.owned;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.NamespacedName;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Throttles the reconciliation of owners with many objects. Otherwise a thousand pods becoming ready would cause a
 * thousand scans of a thousand pods, and as many status writes.
 *
 * <p>After a reconciliation of n objects, the next one waits n · 0.1 ms, at most 250 ms. Small owners are not
 * throttled. Thread-safe.
 */
public final class Pace {
    private static final int SMALL = 50;
    private static final Duration PER_OBJECT = Duration.ofNanos(100_000);
    private static final Duration LONGEST = Duration.ofMillis(250);

    private final TimeSource time;
    /** Holds only large owners, until their next reconciliation. */
    private final ConcurrentHashMap<NamespacedName, Rest> resting = new ConcurrentHashMap<>();

    private record Rest(long since, Duration length) {}

    public Pace(TimeSource time) {
        this.time = time;
    }

    /** Returns how long to delay the owner's next reconciliation, or null for no delay. */
    public @Nullable Duration rest(NamespacedName owner) {
        Rest rest = resting.get(owner);
        if (rest == null) {
            return null;
        }
        Duration left = rest.length.minus(time.since(rest.since));
        if (left.isPositive()) {
            return left;
        }
        resting.remove(owner);
        return null;
    }

    /** Records a reconciliation that scanned this many objects. */
    public void looked(NamespacedName owner, int objects) {
        if (objects >= SMALL) {
            Duration length = PER_OBJECT.multipliedBy(objects);
            resting.put(owner, new Rest(time.nanos(), length.compareTo(LONGEST) < 0 ? length : LONGEST));
        }
    }

    /** Forgets an owner that is gone. */
    public void forget(NamespacedName owner) {
        resting.remove(owner);
    }
}

package dev.highlander.controlplane.controllers.owned;

import dev.highlander.ownership.time.TimeSource;
import dev.highlander.reconcile.NamespacedName;
import java.time.Duration;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an owner of many objects from being looked at after each change of every one: a thousand pods that get ready would cost a thousand
 * looks at a thousand pods, and as many writes of a status.
 *
 * <p>After a look at n objects the next one comes n · 0.1 ms later, a quarter of a second at the most; small owners do not wait.
 * Thread-safe.
 */
public final class Pace {
    private static final int SMALL = 50;
    private static final Duration PER_OBJECT = Duration.ofNanos(100_000);
    private static final Duration LONGEST = Duration.ofMillis(250);

    private final TimeSource time;
    /** Only large owners, until their next look. */
    private final ConcurrentHashMap<NamespacedName, Rest> resting = new ConcurrentHashMap<>();

    private record Rest(long since, Duration length) {}

    /** Everybody may be looked at. */
    public Pace(TimeSource time) {
        this.time = time;
    }

    /** How long to wait until the owner may be looked at again; null for not at all. */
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

    /** Notes that an owner of so many objects has been looked at. */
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

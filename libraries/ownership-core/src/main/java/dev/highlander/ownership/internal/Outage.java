package dev.highlander.ownership.internal;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/**
 * Limits a store's warnings during an outage. Each distinct error is logged once, and only after the outage has lasted
 * long enough for a retry to fail too. Thread-safe.
 */
public final class Outage {
    /**
     * How long an outage lasts before the first warning. An earlier failure may be a concurrent request's, and not a
     * retry's.
     */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final TimeSource time;
    /** The errors that have been logged, with their digits removed. */
    private final Set<String> warnedOf = new HashSet<>();
    private boolean ongoing;
    private long began;

    /** For a store that has not failed yet. */
    public Outage(TimeSource time) {
        this.time = time;
    }

    /** Records a failure, and returns whether to warn of it. */
    public synchronized boolean failed(String reason) {
        if (!ongoing) {
            ongoing = true;
            began = time.nanos();
        }
        return time.since(began).compareTo(GRACE) >= 0 && warnedOf.add(reason.replaceAll("[0-9]+", ""));
    }

    /** Records that the store has responded. */
    public synchronized void end() {
        ongoing = false;
        warnedOf.clear();
    }
}

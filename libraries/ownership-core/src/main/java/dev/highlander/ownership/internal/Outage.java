package dev.highlander.ownership.internal;

import dev.highlander.ownership.time.TimeSource;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;

/** Decides when a store warns: once for each reason, and only after a retry has failed too. Thread-safe. */
public final class Outage {
    /** An earlier failure may be that of a concurrent request, and no retry. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final TimeSource time;
    /** The reasons without their numbers. */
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

package dev.highlander.app.controller;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.function.Supplier;

/** Reuses a long list for a moment, so that its readers together take at most a fifth of a processor. Thread-safe. */
final class SharedListing<T> implements Supplier<List<T>> {
    /** A shorter list is cheap, and always current. */
    static final int LONG = 1000;
    private static final int IDLE_SHARE = 4;
    private static final Duration LONGEST_REUSE = Duration.ofSeconds(5);

    private final Supplier<List<T>> source;
    private final InstantSource clock;
    // The fields below are guarded by this.
    private List<T> last = List.of();
    private Instant listedAt = Instant.EPOCH;
    private Duration cost = Duration.ZERO;

    SharedListing(Supplier<List<T>> source, InstantSource clock) {
        this.source = source;
        this.clock = clock;
    }

    @Override
    public synchronized List<T> get() {
        Instant now = clock.instant();
        Duration age = Duration.between(listedAt, now);
        if (last.size() < LONG || age.isNegative() || age.compareTo(cost.multipliedBy(IDLE_SHARE)) >= 0
                || age.compareTo(LONGEST_REUSE) >= 0) {
            last = source.get();
            listedAt = clock.instant();
            cost = Duration.between(now, listedAt);
        }
        return last;
    }
}

package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.StoreException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Since when something has failed without a success in between, and why. A connection that breaks and is made again at once is none.
 * Tells the log once when it begins to matter and once when it is over.
 */
final class Outage {
    private static final Logger LOG = LoggerFactory.getLogger(Outage.class);
    private static final Duration WORTH_TELLING = Duration.ofSeconds(1);

    /** A failure that nobody has tried to repeat for so long says nothing about the present. */
    private static final Duration STALE = Duration.ofSeconds(15);

    private final String what;
    private final LongSupplier clock;

    // Guarded by this.
    private @Nullable StoreException reason;
    private long since;
    private long last;
    private boolean told;

    /**
     * None yet.
     *
     * @param what does not work then, for the log
     */
    Outage(String what, LongSupplier clock) {
        this.what = what;
        this.clock = clock;
    }

    /** It has failed. */
    synchronized void failed(StoreException failure) {
        last = clock.getAsLong();
        if (reason == null) {
            since = last;
        }
        reason = failure;
        if (!told && lasts(WORTH_TELLING)) {
            told = true;
            LOG.warn("store=postgres event=outage what='{}' reason='{}' next='trying until it works again'", what,
                    failure.getMessage());
        }
    }

    /** It has worked. */
    synchronized void over() {
        if (reason == null) {
            return;
        }
        if (told) {
            LOG.warn("store=postgres event=recovered what='{}' after={}s", what,
                    Duration.ofNanos(clock.getAsLong() - since).toSeconds());
        }
        reason = null;
        told = false;
    }

    /** Whether it has failed for at least so long. */
    synchronized boolean lasts(Duration least) {
        return reason != null && clock.getAsLong() - since >= least.toNanos();
    }

    /** Whether the last failure is at least so long ago. */
    synchronized boolean isOlder(Duration least) {
        return clock.getAsLong() - last >= least.toNanos();
    }

    /** The newest reason; null if it works. */
    synchronized @Nullable StoreException reason() {
        return reason;
    }

    /** The reason, if it matters to others; null otherwise. */
    synchronized @Nullable StoreException trouble() {
        return lasts(WORTH_TELLING) && clock.getAsLong() - last <= STALE.toNanos() ? reason : null;
    }
}

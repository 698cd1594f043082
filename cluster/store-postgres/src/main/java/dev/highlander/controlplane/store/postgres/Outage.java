package dev.highlander.controlplane.store.postgres;

import dev.highlander.controlplane.store.StoreException;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the start and the cause of a run of consecutive failures. Logs once when the outage has lasted a second and
 * once when it ends, so an immediate reconnect is not reported.
 */
final class Outage {
    private static final Logger LOG = LoggerFactory.getLogger(Outage.class);
    private static final Duration REPORT_AFTER = Duration.ofSeconds(1);

    /** A failure is no longer reported if the operation has not been retried for this long. */
    private static final Duration STALE = Duration.ofSeconds(15);

    private final String what;
    private final LongSupplier clock;

    // Guarded by this.
    private @Nullable StoreException reason;
    private long since;
    private long last;
    private boolean told;

    /**
     * Starts in the healthy state.
     *
     * @param what the name of the operation in log messages
     */
    Outage(String what, LongSupplier clock) {
        this.what = what;
        this.clock = clock;
    }

    /** Records a failure. */
    synchronized void failed(StoreException failure) {
        last = clock.getAsLong();
        if (reason == null) {
            since = last;
        }
        reason = failure;
        if (!told && lasts(REPORT_AFTER)) {
            told = true;
            LOG.warn("store=postgres event=outage what='{}' reason='{}' next='trying until it works again'", what,
                    failure.getMessage());
        }
    }

    /** Records a success, which ends the outage. */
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

    /** Whether the current outage has lasted at least this long. */
    synchronized boolean lasts(Duration least) {
        return reason != null && clock.getAsLong() - since >= least.toNanos();
    }

    /** Whether the last failure was at least this long ago. */
    synchronized boolean isOlder(Duration least) {
        return clock.getAsLong() - last >= least.toNanos();
    }

    /** The latest failure, or null if there is no outage. */
    synchronized @Nullable StoreException reason() {
        return reason;
    }

    /** The failure to report in statistics, or null if the outage is over, too short or stale. */
    synchronized @Nullable StoreException trouble() {
        return lasts(REPORT_AFTER) && clock.getAsLong() - last <= STALE.toNanos() ? reason : null;
    }
}

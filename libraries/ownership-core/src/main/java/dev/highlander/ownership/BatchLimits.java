package dev.highlander.ownership;

import java.time.Duration;

/**
 * The limits of a {@link BatchingLeaseStore}.
 *
 * @param window how long a renewal may wait to be batched with others: zero to 100 ms, 2 ms by default. Other requests
 *     never wait
 * @param batch the maximum number of requests in a batch: 1 to 10,000, 512 by default
 * @param lanes the maximum number of batches in flight: 1 to 64, 4 by default. With more than one, renewals never
 *     occupy all of them, so that a hand-over need not wait
 * @param waiting the maximum number of queued requests: at least 1, 100,000 by default. Further ones are rejected at
 *     once
 * @param responseTimeout the timeout of a batch, after which its requests fail: 10 ms to 10 min, 10 s by default.
 *            The store should have a shorter timeout of its own
 */
public record BatchLimits(Duration window, int batch, int lanes, int waiting, Duration responseTimeout) {
    private static final BatchLimits DEFAULTS = new BatchLimits(Duration.ofMillis(2), 512, 4, 100_000,
            Duration.ofSeconds(10));

    /** Validates every field. */
    public BatchLimits {
        if (window.isNegative() || window.compareTo(Duration.ofMillis(100)) > 0) {
            throw new IllegalArgumentException("window: " + window + ", expected zero to 100 ms");
        }
        within("batch", batch, 10_000);
        within("lanes", lanes, 64);
        within("waiting", waiting, Integer.MAX_VALUE);
        if (responseTimeout.compareTo(Duration.ofMillis(10)) < 0
                || responseTimeout.compareTo(Duration.ofMinutes(10)) > 0) {
            throw new IllegalArgumentException("responseTimeout: " + responseTimeout + ", expected 10 ms to 10 min");
        }
    }

    /** Returns the defaults, which suit a store on the network. */
    public static BatchLimits defaults() {
        return DEFAULTS;
    }

    /** Returns a copy with this window. */
    public BatchLimits withWindow(Duration other) {
        return new BatchLimits(other, batch, lanes, waiting, responseTimeout);
    }

    /** Returns a copy with batches of this size at most. */
    public BatchLimits withBatch(int other) {
        return new BatchLimits(window, other, lanes, waiting, responseTimeout);
    }

    /** Returns a copy with this maximum number of batches in flight. */
    public BatchLimits withLanes(int other) {
        return new BatchLimits(window, batch, other, waiting, responseTimeout);
    }

    /** Returns a copy with this queue limit. */
    public BatchLimits withWaiting(int other) {
        return new BatchLimits(window, batch, lanes, other, responseTimeout);
    }

    /** Returns a copy with this response timeout. */
    public BatchLimits withResponseTimeout(Duration other) {
        return new BatchLimits(window, batch, lanes, waiting, other);
    }

    private static void within(String field, int value, int most) {
        if (value < 1 || value > most) {
            throw new IllegalArgumentException(field + ": " + value + ", expected 1 to " + most);
        }
    }
}

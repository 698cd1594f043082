package dev.highlander.controlplane.apiserver.fairness;

/**
 * One client's token bucket, which refills at a steady rate up to {@code burst} tokens. Future tokens can be reserved.
 * Not thread-safe.
 *
 * <p>The only state is the time at which the bucket is full again. This is the generic cell rate algorithm of ITU-T
 * I.371, which is equivalent to counting tokens and needs no timer.
 */
final class TokenBucket {
    /** Returned if no token is available within the timeout. */
    static final long REFUSED = -1;

    private final long interval;
    private final long tolerance;
    private long fullAt;

    /**
     * A full bucket.
     *
     * @param now a reading of the monotonic clock, in nanoseconds
     */
    TokenBucket(double rate, int burst, long now) {
        this.interval = Math.max(1, Math.round(1e9 / rate));
        this.tolerance = interval * (burst - 1L);
        this.fullAt = now;
    }

    /**
     * Takes a token, or reserves the next available one.
     *
     * @param now the monotonic time in nanoseconds
     * @param timeout the maximum wait in nanoseconds
     * @return the nanoseconds until the token may be used, or {@link #REFUSED} with nothing reserved
     */
    long take(long now, long timeout) {
        long wait = untilNext(now);
        if (wait > timeout) {
            return REFUSED;
        }
        fullAt = (fullAt - now > 0 ? fullAt : now) + interval;
        return wait;
    }

    /** The nanoseconds until an unreserved token is available; 0 if one is available now. */
    long untilNext(long now) {
        return Math.max(0, fullAt - tolerance - now);
    }

    /** Whether the bucket is full, and can therefore be discarded. */
    boolean isFull(long now) {
        return fullAt - now <= 0;
    }
}

package dev.highlander.controlplane.apiserver.fairness;

/**
 * One client's tokens: {@code burst} of them at the most, filled at a steady rate. Who finds it empty may book the next token.
 *
 * <p>Kept as a single time, that at which the bucket would be full again: the generic cell rate algorithm of ITU-T I.371, which gives the
 * same answers as counting tokens and needs no timer. Not thread-safe.
 */
final class TokenBucket {
    /** What a request is told that cannot have a token in time. */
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
     * Takes a token, or books the next one that is free.
     *
     * @param now a reading of the monotonic clock, in nanoseconds
     * @param patience how long the request would wait, in nanoseconds
     * @return in how many nanoseconds the token may be used; {@link #REFUSED} if that is too late, and then none was booked
     */
    long take(long now, long patience) {
        long wait = untilNext(now);
        if (wait > patience) {
            return REFUSED;
        }
        fullAt = (fullAt - now > 0 ? fullAt : now) + interval;
        return wait;
    }

    /** In how many nanoseconds there is a token that nobody has booked; 0 if there is one. */
    long untilNext(long now) {
        return Math.max(0, fullAt - tolerance - now);
    }

    /** Whether it is full, so that a new one would be the same. */
    boolean isFull(long now) {
        return fullAt - now <= 0;
    }
}

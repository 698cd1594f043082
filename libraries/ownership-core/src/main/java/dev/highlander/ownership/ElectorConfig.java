package dev.highlander.ownership;

import java.time.Duration;

/**
 * An elector's settings: the lease, the holder's name and the timing.
 *
 * <p>For example, with these settings another process takes over about five seconds after a crash:
 *
 * <pre>{@code
 * ElectorConfig config = ElectorConfig.builder("reports", "node-a").ttl(Duration.ofSeconds(5)).build();
 * }</pre>
 *
 * @param lease the lease's name
 * @param holder the holder's name; two electors with the same name still exclude each other
 * @param ttl how long the lease lasts without renewal: at least 500 ms, 15 s by default
 * @param renewal the renewal interval: at most half of {@code ttl} after drift and margin; a third of {@code ttl} by
 *     default
 * @param drift the fraction by which the holder's and the store's clock rates may differ: 0 to 0.2, 0.01 by default
 * @param margin subtracted from each deadline, for the time between a check and the action; by default a fiftieth of
 *     {@code ttl}, and at most 100 ms
 * @param drain how long a planned hand-over waits for the listener, 10 s by default. It also waits for running actions
 *     for the time that each has declared, but never past the lease's deadline
 * @param successorGracePeriod how long a released lease is reserved for the named successor; a tenth of {@code ttl} by default
 * @param priority 0 to 9. With 9, the default, a candidate tries as soon as the lease is free; each step lower waits
 *     another 20 ms
 */
public record ElectorConfig(LeaseName lease, String holder, Duration ttl, Duration renewal, double drift,
        Duration margin,
        Duration drain, Duration successorGracePeriod, int priority) {
    /** The shortest TTL. */
    public static final Duration SHORTEST_TTL = Duration.ofMillis(500);
    /** The default TTL. */
    public static final Duration DEFAULT_TTL = Duration.ofSeconds(15);

    private static final Duration LONGEST_TTL = Duration.ofDays(1);
    private static final Duration STEP_ASIDE = Duration.ofMillis(20);
    private static final int HIGHEST_PRIORITY = 9;

    /** Validates every field. */
    public ElectorConfig {
        HolderId.of(holder, "check");
        within("ttl", ttl, SHORTEST_TTL, LONGEST_TTL);
        if (!(drift >= 0 && drift <= 0.2)) {
            throw new IllegalArgumentException("drift: " + drift + ", expected 0 to 0.2 (0.01 is one per cent)");
        }
        within("margin", margin, Duration.ZERO, ttl.dividedBy(4));
        Duration usable = usable(ttl, drift, margin);
        within("renewal", renewal, Duration.ofMillis(10), usable.dividedBy(2));
        within("drain", drain, Duration.ZERO, LONGEST_TTL);
        within("successorGracePeriod", successorGracePeriod, Duration.ZERO, ttl);
        if (priority < 0 || priority > HIGHEST_PRIORITY) {
            throw new IllegalArgumentException("priority: " + priority + ", expected 0 to " + HIGHEST_PRIORITY);
        }
    }

    /** Returns the defaults for this lease and holder. */
    public static ElectorConfig of(String lease, String holder) {
        return builder(lease, holder).build();
    }

    /** Returns a builder with the defaults for this lease and holder. */
    public static Builder builder(String lease, String holder) {
        return new Builder(LeaseName.of(lease), holder);
    }

    /** Returns a copy of these settings for another lease. */
    ElectorConfig on(LeaseName other) {
        return new ElectorConfig(other, holder, ttl, renewal, drift, margin, drain, successorGracePeriod, priority);
    }

    /**
     * Returns how long the holder may rely on a grant or renewal, counted from when it sent the request. This is the
     * TTL minus the allowance for clock drift and the safety margin.
     */
    Duration usable() {
        return usable(ttl, drift, margin);
    }

    /**
     * Returns how long this candidate waits before it requests a free lease, so that candidates with a higher priority
     * go first.
     */
    Duration deference() {
        return STEP_ASIDE.multipliedBy(HIGHEST_PRIORITY - priority);
    }

    /** "deadline = sent + ttl · (1 − drift) − margin". */
    private static Duration usable(Duration ttl, double drift, Duration margin) {
        return Duration.ofNanos((long) (ttl.toNanos() * (1 - drift))).minus(margin);
    }

    private static void within(String field, Duration value, Duration least, Duration most) {
        if (value.compareTo(least) < 0 || value.compareTo(most) > 0) {
            throw new IllegalArgumentException(
                    field + ": " + text(value) + ", expected " + text(least) + " to " + text(most));
        }
    }

    private static String text(Duration value) {
        return value.toNanosPart() == 0 ? value.toSeconds() + "s" : value.toMillis() + "ms";
    }

    /** Builds an {@link ElectorConfig}. Every setting has a default. */
    public static final class Builder {
        private final LeaseName lease;
        private final String holder;
        private Duration ttl = DEFAULT_TTL;
        private Duration renewal = Duration.ZERO;
        private double drift = 0.01;
        private Duration margin = Duration.ofSeconds(-1);
        private Duration drain = Duration.ofSeconds(10);
        private Duration successorGracePeriod = Duration.ofSeconds(-1);
        private int priority = HIGHEST_PRIORITY;

        private Builder(LeaseName lease, String holder) {
            this.lease = lease;
            this.holder = holder;
        }

        /**
         * Sets how long the lease lasts without renewal. The defaults of the renewal interval, the margin and the
         * successor's grace period are derived from it.
         */
        public Builder ttl(Duration value) {
            ttl = value;
            return this;
        }

        /** Sets how often the lease is renewed. */
        public Builder renewal(Duration value) {
            renewal = value;
            return this;
        }

        /** Sets the fraction by which the rates of two clocks may differ. */
        public Builder drift(double value) {
            drift = value;
            return this;
        }

        /** Sets the safety margin that is subtracted from each deadline. */
        public Builder margin(Duration value) {
            margin = value;
            return this;
        }

        /** Sets how long a planned hand-over waits for the listener to stop its work. */
        public Builder drain(Duration value) {
            drain = value;
            return this;
        }

        /** Sets how long a released lease is reserved for its named successor. */
        public Builder successorGracePeriod(Duration value) {
            successorGracePeriod = value;
            return this;
        }

        /** Sets the order of candidates for a free lease: 9, the default, goes first, and 0 last. */
        public Builder priority(int value) {
            priority = value;
            return this;
        }

        /**
         * Validates and builds the configuration.
         *
         * @throws IllegalArgumentException if a setting is invalid; the message gives the field, its value and what was
         *     expected
         */
        public ElectorConfig build() {
            Duration fiftieth = ttl.dividedBy(50);
            Duration most = Duration.ofMillis(100);
            return new ElectorConfig(lease, holder, ttl, renewal.isZero() ? ttl.dividedBy(3) : renewal, drift,
                    !margin.isNegative() ? margin : fiftieth.compareTo(most) < 0 ? fiftieth : most, drain,
                    successorGracePeriod.isNegative() ? ttl.dividedBy(10) : successorGracePeriod, priority);
        }
    }
}

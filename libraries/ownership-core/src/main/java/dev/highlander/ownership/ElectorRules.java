package dev.highlander.ownership;

import dev.highlander.ownership.internal.ExponentialBackoff;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Computes an elector's deadlines and delays from its configuration, with random jitter where candidates should not act
 * at the same time. All values are in nanoseconds.
 *
 * <p>The class is not final, so that tests can break one rule at a time and check that the simulator detects it.
 */
class ElectorRules {
    private static final long WIDEST_SPREAD = 2_000_000;
    private static final long LONGEST_ASIDE = 1_000_000_000;

    private final ElectorConfig config;
    private final RandomGenerator random;
    private final String instance;
    private final long ttl;
    private final long usable;

    ElectorRules(ElectorConfig config, RandomGenerator random) {
        this.config = config;
        this.random = random;
        this.ttl = config.ttl().toNanos();
        this.usable = config.usable().toNanos();
        this.instance = Long.toHexString(random.nextLong());
    }

    ElectorConfig config() {
        return config;
    }

    long ttl() {
        return ttl;
    }

    /**
     * Returns a grant's deadline: sent + ttl · (1 − drift) − margin. It does not depend on when the response arrived.
     */
    long deadline(long sent, long heard) {
        return sent + usable;
    }

    /** Returns a globally unique holder id for the elector's nth claim. */
    HolderId claim(int number) {
        return HolderId.of(config.holder(), instance + "." + number);
    }

    /** Whether the elector stops, instead of waiting, when the lease is another's or its one ownership is over. */
    boolean triesOnce() {
        return false;
    }

    /** The highest epoch of the lease that this process saw before the elector started. */
    Epoch highestSeen() {
        return Epoch.NONE;
    }

    /** Called with each epoch that the elector is granted or hears of. */
    void observe(Epoch epoch) {}

    /** Whether a new owner must raise the fence before it acts. */
    boolean raisesFence() {
        return true;
    }

    /** Whether an owner gives up its lease when a fence rejects it. */
    boolean heedsRefusals() {
        return true;
    }

    /** Returns when to renew next: one renewal interval after {@code sent}, minus up to 10% of jitter. */
    long renewAt(long sent) {
        long interval = config.renewal().toNanos();
        return sent + interval - below(interval / 10);
    }

    /** How long an answer is awaited before the request is repeated. */
    long answerTime() {
        return config.renewal().toNanos() / 2;
    }

    /**
     * Returns the delay before requesting a lease that has just become free. Candidates go by priority, and otherwise
     * in random order.
     */
    long wakeDelay() {
        return config.deference().toNanos() + below(Math.min(ttl / 50, WIDEST_SPREAD));
    }

    /** How long to wait before asking for a lease that another holds for {@code remaining}; a safety net, as wake-ups may be lost. */
    long pollDelay(long remaining) {
        return Math.min(remaining, ttl) + config.deference().toNanos() + below(ttl / 20);
    }

    /**
     * Returns how long a former owner waits after a hand-over before it competes again, so that a successor can take
     * the lease.
     */
    long asideTime(boolean successorNamed) {
        return Math.min(ttl / 3, LONGEST_ASIDE) + (successorNamed ? config.successorGracePeriod().toNanos() : 0);
    }

    /** How long to try to raise the fence before leaving the lease to others, who may reach the target. */
    long raiseTime() {
        return ttl;
    }

    /** How long an owner that the store has forgotten may still act. Its deadline allows for the drift between two clocks. */
    long forgottenLeaseTime() {
        return ttl;
    }

    long retryDelay(int failures) {
        return ExponentialBackoff.doubling(Duration.ofNanos(ttl / 50), Duration.ofNanos(ttl / 6))
                .jittered(failures, random).toNanos();
    }

    private long below(long bound) {
        return bound <= 0 ? 0 : random.nextLong(bound);
    }
}

package dev.highlander.ownership.raft;

import java.time.Duration;

/**
 * The longest election timeout of one node in one group. It doubles while elections fail or repeat, as on an overloaded machine, and halves again
 * under a lasting leader. Pure; not thread-safe.
 *
 * <p>The shortest timeout stays. It sets the rate of heartbeats, so nodes need not agree on how far they have backed off.
 *
 * <p>A node that is cut off, or waits for the others to start, is asked for no votes and does not back off: longer timeouts would not help it.
 */
final class ElectionBackoff {
    private static final Duration LIMIT = Duration.ofSeconds(5);
    /** In timeouts: an ordinary election is over by then. */
    private static final int UNTIL_DOUBLED = 2;
    /** In timeouts: a leader that lasts so long ends the trouble. */
    private static final int UNTIL_HALVED = 10;

    private final long configured;
    private final long limit;
    private long timeout;
    private long term;
    private long voteRequests;
    private boolean troubled;
    private long troubledSince;
    private long calmSince;

    ElectionBackoff(Duration configured) {
        this.configured = configured.toNanos();
        this.limit = limit(configured).toNanos();
        this.timeout = this.configured;
    }

    /** How far a timeout can back off. */
    static Duration limit(Duration configured) {
        return configured.compareTo(LIMIT) > 0 ? configured : LIMIT;
    }

    /**
     * Takes what the node sees now, and returns the timeout.
     *
     * @param requests how often it has been asked for a vote or a pre-vote
     * @param now a monotonic clock, in nanoseconds
     */
    Duration observe(boolean hasLeader, long presentTerm, long requests, long now) {
        boolean electing = presentTerm != term || (!hasLeader && requests != voteRequests);
        term = presentTerm;
        voteRequests = requests;
        if (electing && !troubled) {
            troubled = true;
            troubledSince = now;
        } else if (electing && now - troubledSince >= UNTIL_DOUBLED * timeout) {
            timeout = Math.min(limit, 2 * timeout);
            troubledSince = now;
        }
        if (electing || !hasLeader) {
            calmSince = now;
        } else if (now - calmSince >= UNTIL_HALVED * timeout) {
            troubled = false;
            timeout = Math.max(configured, timeout / 2);
            calmSince = now;
        }
        return Duration.ofNanos(timeout);
    }
}

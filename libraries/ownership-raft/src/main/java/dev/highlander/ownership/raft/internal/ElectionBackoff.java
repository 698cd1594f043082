package dev.highlander.ownership.raft.internal;

import java.time.Duration;

/**
 * The election timeouts of one node in one group. They double while elections fail or repeat, as on an overloaded machine, and halve again under
 * a lasting leader whose heartbeats are regular enough for that. Pure; not thread-safe.
 *
 * <p>A leader keeps the shortest timeout as configured. It sets the rate of heartbeats, so nodes need not agree on how far they have backed off.
 *
 * <p>A node that is cut off, or waits for the others to start, is asked for no votes and does not back off: longer timeouts would not help it.
 */
public final class ElectionBackoff {
    private static final Duration LIMIT = Duration.ofSeconds(5);
    /** In timeouts: an ordinary election is over by then. */
    private static final int UNTIL_DOUBLED = 2;
    /** In timeouts: a leader that lasts so long ends the trouble. */
    private static final int UNTIL_HALVED = 10;
    /** Silences are only sampled, so a timeout must have room for longer ones. */
    private static final int SILENCES_IN_TIMEOUT = 4;

    private final long configuredShortest;
    private final long configured;
    private final long limit;
    private long timeout;
    private long term;
    private long voteRequests;
    private boolean troubled;
    private long troubledSince;
    private long calmSince;

    /** The range from which a node draws its election timeout. */
    public record Timeouts(Duration shortest, Duration longest) {}

    /**
     * What a node sees of its group.
     *
     * @param leads whether it is the leader
     * @param hasLeader whether it is, or follows one
     * @param voteRequests how often it has been asked for a vote or a pre-vote
     * @param silence how long it has not heard its leader; of a leader, how long it has not heard a quorum
     */
    public record Observation(boolean leads, boolean hasLeader, long term, long voteRequests, Duration silence) {}

    /** Begins with the configured timeouts. */
    public ElectionBackoff(Timeouts configured) {
        this.configuredShortest = configured.shortest().toNanos();
        this.configured = configured.longest().toNanos();
        this.limit = limit(configured.longest()).toNanos();
        this.timeout = this.configured;
    }

    /** How far the longest timeout can back off. */
    public static Duration limit(Duration configured) {
        return configured.compareTo(LIMIT) > 0 ? configured : LIMIT;
    }

    /**
     * Takes what the node sees now, and returns its timeouts.
     *
     * @param now a monotonic clock, in nanoseconds
     */
    public Timeouts observe(Observation seen, long now) {
        boolean electing = seen.term() != term || (!seen.hasLeader() && seen.voteRequests() != voteRequests);
        term = seen.term();
        voteRequests = seen.voteRequests();
        if (electing && !troubled) {
            troubled = true;
            troubledSince = now;
        } else if (electing && now - troubledSince >= UNTIL_DOUBLED * timeout) {
            timeout = Math.min(limit, 2 * timeout);
            troubledSince = now;
        }
        long halved = Math.max(configured, timeout / 2);
        // Heartbeats come twice in the configured shortest timeout, so a healthy group gets back to that.
        boolean irregular = seen.silence().toNanos() >= Math.max(configuredShortest, halved / SILENCES_IN_TIMEOUT);
        if (electing || !seen.hasLeader() || irregular) {
            calmSince = now;
        } else if (now - calmSince >= UNTIL_HALVED * timeout) {
            troubled = false;
            timeout = halved;
            calmSince = now;
        }
        return new Timeouts(Duration.ofNanos(seen.leads() ? configuredShortest : shortest(timeout)),
                Duration.ofNanos(timeout));
    }

    private long shortest(long longest) {
        return Math.round((double) longest / configured * configuredShortest);
    }
}

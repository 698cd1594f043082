package dev.highlander.ownership.raft.internal;

import java.time.Duration;

/**
 * Adapts the election timeouts of one node in one group. They double while elections fail or repeat, as on an
 * overloaded machine, and halve again under a stable leader with regular heartbeats. Does no I/O; not thread-safe.
 *
 * <p>A leader keeps the configured minimum timeout, which determines its heartbeat interval, so nodes need not agree on
 * how far they have backed off.
 *
 * <p>A node that is partitioned, or waiting for its peers to start, receives no vote requests and does not back off:
 * longer timeouts would not help it.
 */
public final class ElectionBackoff {
    private static final Duration LIMIT = Duration.ofSeconds(5);
    /** The timeout doubles if elections continue for this many timeouts. A normal election ends sooner. */
    private static final int UNTIL_DOUBLED = 2;
    /** The timeout halves after a leader has been stable for this many timeouts. */
    private static final int UNTIL_HALVED = 10;
    /**
     * The safety factor between an observed heartbeat gap and the timeout. Gaps are only sampled, so longer ones may go
     * unseen.
     */
    private static final int SILENCES_IN_TIMEOUT = 4;

    private final long configuredShortest;
    private final long configured;
    private final long limit;
    private long timeout;
    private long term;
    private long voteRequests;
    private boolean unstable;
    private long unstableSince;
    private long stableSince;

    /** The range from which a node draws its election timeout. */
    public record Timeouts(Duration shortest, Duration longest) {}

    /**
     * A node's view of its group.
     *
     * @param leads whether it is the leader
     * @param hasLeader whether it is the leader or follows one
     * @param voteRequests the number of vote and pre-vote requests that it has received
     * @param silence the time since it last heard from the leader or, on the leader, from a quorum
     */
    public record Observation(boolean leads, boolean hasLeader, long term, long voteRequests, Duration silence) {}

    /** Starts with the configured timeouts. */
    public ElectionBackoff(Timeouts configured) {
        this.configuredShortest = configured.shortest().toNanos();
        this.configured = configured.longest().toNanos();
        this.limit = limit(configured.longest()).toNanos();
        this.timeout = this.configured;
    }

    /** The cap on the maximum election timeout. */
    public static Duration limit(Duration configured) {
        return configured.compareTo(LIMIT) > 0 ? configured : LIMIT;
    }

    /**
     * Records an observation, and returns the timeouts to use.
     *
     * @param now a monotonic clock, in nanoseconds
     */
    public Timeouts observe(Observation seen, long now) {
        boolean electing = seen.term() != term || (!seen.hasLeader() && seen.voteRequests() != voteRequests);
        term = seen.term();
        voteRequests = seen.voteRequests();
        if (electing && !unstable) {
            unstable = true;
            unstableSince = now;
        } else if (electing && now - unstableSince >= UNTIL_DOUBLED * timeout) {
            timeout = Math.min(limit, 2 * timeout);
            unstableSince = now;
        }
        long halved = Math.max(configured, timeout / 2);
        // A leader sends two heartbeats per configured minimum timeout, so a healthy group returns to the configured
        // values.
        boolean irregular = seen.silence().toNanos() >= Math.max(configuredShortest, halved / SILENCES_IN_TIMEOUT);
        if (electing || !seen.hasLeader() || irregular) {
            stableSince = now;
        } else if (now - stableSince >= UNTIL_HALVED * timeout) {
            unstable = false;
            timeout = halved;
            stableSince = now;
        }
        return new Timeouts(Duration.ofNanos(seen.leads() ? configuredShortest : shortest(timeout)),
                Duration.ofNanos(timeout));
    }

    private long shortest(long longest) {
        return Math.round((double) longest / configured * configuredShortest);
    }
}

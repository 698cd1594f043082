package dev.highlander.ownership.raft.election;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Records the election events that a node observes, and infers the cause of each leader change. Times are nanoseconds
 * of one monotonic clock. Thread-safe, and all methods return quickly.
 *
 * <p>An election after a timeout starts with a pre-vote (Ongaro's thesis, 9.6), while a leadership transfer (3.10)
 * skips it. Other nodes use that to tell the two apart.
 */
public final class LeadershipSigns {
    private final String self;
    // Guarded by this.
    private final Map<String, Long> heard = new HashMap<>();
    private final Set<String> preVotes = new HashSet<>();
    private final Set<String> votes = new HashSet<>();
    private @Nullable String leader;
    private long term;
    private long voteRequests;
    private boolean asked;
    private boolean steppedDown;
    private boolean overruled;

    /** Creates a tracker for the node with this id. */
    public LeadershipSigns(String self) {
        this.self = self;
    }

    /** Why the previous leader was replaced, as far as this node can tell. */
    public enum Cause {
        /** This node knew no previous leader. */
        FIRST,
        /** The previous leader transferred the leadership. */
        TRANSFER,
        /** The previous leader's heartbeats stopped. */
        TIME_OUT,
        /** This node was the leader and lost its quorum, or was asked to step down without a successor. */
        STEPPED_DOWN,
        /** This node was the leader and discovered a higher term. */
        OVERRULED
    }

    /**
     * A leader change.
     *
     * @param before the previous leader; null if unknown
     * @param silentNanos the time since the previous leader's last message; -1 if that was this node, or is unknown
     * @param cause why it was replaced
     */
    public record Change(@Nullable String before, long silentNanos, Cause cause) {}

    /** Records an AppendEntries request or heartbeat from the leader of a term. */
    public synchronized void heard(String from, long itsTerm, long now) {
        heard.put(from, now);
        overruled |= leads() && itsTerm > term;
    }

    /** Records a vote or pre-vote request. */
    public synchronized void voteAsked(String candidate, long itsTerm, boolean preVote) {
        voteRequests++;
        (preVote ? preVotes : votes).add(candidate);
        overruled |= !preVote && leads() && itsTerm > term;
    }

    /** Returns the number of vote and pre-vote requests received. */
    public synchronized long voteRequests() {
        return voteRequests;
    }

    /** Records the leader's request that this node take over (TimeoutNow). */
    public synchronized void askedToLead() {
        asked = true;
    }

    /** Records that this node is no longer the leader. The new leader may not be known yet. */
    public synchronized void stoppedLeading() {
        steppedDown = !overruled;
    }

    /**
     * Records the leader of a term.
     *
     * @return the change; null if this leader and term are already known
     */
    public synchronized @Nullable Change elected(String next, long itsTerm, long now) {
        String before = leader;
        if (next.equals(before) && itsTerm <= term) {
            return null;
        }
        Change change = before == null
                ? new Change(null, -1, Cause.FIRST)
                : before.equals(self)
                        ? new Change(before, -1, causeForOneThatLed(next))
                        : new Change(before, silence(before, now), handedOver(next) ? Cause.TRANSFER : Cause.TIME_OUT);
        leader = next;
        term = itsTerm;
        preVotes.clear();
        votes.clear();
        asked = false;
        steppedDown = false;
        overruled = false;
        return change;
    }

    private Cause causeForOneThatLed(String next) {
        if (handedOver(next)) {
            return Cause.TRANSFER;
        }
        return steppedDown ? Cause.STEPPED_DOWN : Cause.OVERRULED;
    }

    private boolean handedOver(String next) {
        return next.equals(self) ? asked : votes.contains(next) && !preVotes.contains(next);
    }

    private long silence(String before, long now) {
        Long last = heard.get(before);
        return last == null ? -1 : Math.max(0, now - last);
    }

    private boolean leads() {
        return self.equals(leader);
    }
}

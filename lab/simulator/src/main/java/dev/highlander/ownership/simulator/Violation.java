package dev.highlander.ownership.simulator;

import java.util.Locale;

/**
 * A violation of an invariant.
 *
 * @param rule the invariant
 * @param at the simulated time, in seconds
 * @param what a description of the violation
 */
public record Violation(Rule rule, double at, String what) {
    /** The invariants that the simulator checks. */
    public enum Rule {
        /** Mutual exclusion: two processes never believe at the same time that they own a lease. */
        ONE_OWNER,
        /** A store grants strictly increasing epochs, unless it loses data. */
        EPOCHS_GROW,
        /** Once an owner has been notified of its epoch, the target rejects writes with lower ones. */
        STALE_IS_REFUSED,
        /** A listener's gain and loss callbacks strictly alternate. */
        TOLD_IN_PAIRS,
        /** Each lease has an owner two TTLs after the last fault. */
        SOMEBODY_OWNS,
        /** The owner does not change without a fault. */
        OWNER_STAYS,
        /** No elector reports data loss unless it happened. */
        NO_FALSE_ALARM,
        /** An elector stops when asked to. */
        STOPS,
        /** Election safety: a Raft group has at most one leader per term. */
        ONE_LEADER,
        /** Leader completeness: a committed entry is never lost, and every later leader has it. */
        COMMITTED_STAYS,
        /** State machine safety: nodes that have applied the same entries have the same state. */
        STATES_AGREE,
        /** Linearizability: a read reflects every write that any client had observed before it started. */
        READS_ARE_NEW,
        /** After recovery, a Raft group has one leader, and every participating node is a voter. */
        SOMEBODY_LEADS,
        /** After recovery, only the Raft leader owns the leases that follow the leadership. */
        OWNER_LEADS,
        /** No unexpected exception is thrown. */
        NO_ERROR,
        /** Once an elector has detected data loss, no new owner starts while a previous owner may still act. */
        FORGOTTEN_OWNER_IS_WAITED_OUT
    }

    @Override
    public String toString() {
        return String.format(Locale.ROOT, "%s at %.6f s: %s", rule, at, what);
    }
}

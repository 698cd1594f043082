package dev.highlander.workloads.guard.holders;

import java.time.Instant;
import java.util.Optional;

/**
 * A period in which one pod ran a workload: one run of its main container, or with a guard one grant of the lease. Times are by the clock of
 * the pod's node, and absent if they were not observed.
 *
 * @param slot the ordinal of a persistent set's pod; empty for other kinds
 * @param node empty if unknown
 * @param epoch the lease's, or without a guard the last leader's that wrote the pod; 0 if unknown
 * @param to when it stopped; of an expired lease its last renewal
 * @param reason why it ended, in one word; empty while it lasts
 */
public record Tenure(String slot, String pod, String node, long epoch, Optional<Instant> from, Optional<Instant> to,
        State state, Predecessor predecessor, String reason, String message) {
    /** Whether it has ended. */
    public enum State {
        /** Not yet. */
        ONGOING,
        /** It has, for certain. */
        ENDED,
        /** Nobody has reported its end, and it is no longer seen. */
        UNCONFIRMED
    }

    /** What is known of the tenure before it in its slot, apart from the times. */
    public enum Predecessor {
        /** The lease, or the pod's node, went from that one straight to this one. */
        DIRECT,
        /** Others may lie between the two. */
        MISSED,
        /** Nothing. */
        UNRELATED
    }

    Tenure ended(Optional<Instant> at, State how, String why, String explanation) {
        return new Tenure(slot, pod, node, epoch, from, at, how, predecessor, why, explanation);
    }

    Tenure after(Predecessor other) {
        return new Tenure(slot, pod, node, epoch, from, to, state, other, reason, message);
    }

    Tenure withEpoch(long other) {
        return new Tenure(slot, pod, node, other, from, to, state, predecessor, reason, message);
    }
}

package dev.highlander.ownership.simulator;

import dev.highlander.ownership.raft.membership.Admission;
import dev.highlander.ownership.raft.membership.Founding;
import dev.highlander.ownership.raft.membership.GroupReport;
import dev.highlander.ownership.raft.state.GroupClock;
import dev.highlander.ownership.raft.state.Stamp;
import java.util.Map;
import java.util.Set;

/**
 * The safety rules of the Raft model: those of the paper (D. Ongaro and J. Ousterhout, "In search of an understandable
 * consensus algorithm", 2014), and Highlander's own. Mutation tests override one rule at a time, to verify that the
 * simulator detects it.
 */
class RaftRules {
    /** Whether a vote is persisted before it is sent. */
    boolean keepsVotes() {
        return true;
    }

    /** Whether a node votes only for candidates whose log is at least as up-to-date as its own. */
    boolean comparesLogs() {
        return true;
    }

    /** Whether entries are acknowledged only once they are durable. */
    boolean acknowledgesWhatIsWritten() {
        return true;
    }

    /** Whether a leader confirms its leadership with a quorum before it serves a read. */
    boolean confirmsReads() {
        return true;
    }

    /**
     * The timestamp, in group time, for a command that this node is about to append.
     *
     * @param term this node's current term; it may just have lost the leadership
     */
    long stamp(GroupClock clock, long term, Machine machine) {
        return clock.now(machine.nanos());
    }

    /**
     * Updates the group clock when a command is applied.
     *
     * @param own whether this process timestamped it
     * @param received when this process received the entry
     */
    void carriedOut(GroupClock clock, Stamp stamp, boolean own, long received) {
        clock.carriedOut(stamp, own, received);
    }

    /** What a node without a log does next. */
    Admission.Step admit(String self, Founding founding, Map<String, GroupReport> reports, Set<String> without) {
        return Admission.decide(self, founding, reports, without);
    }
}

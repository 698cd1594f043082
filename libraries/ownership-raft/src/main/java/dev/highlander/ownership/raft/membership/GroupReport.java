package dev.highlander.ownership.raft.membership;

import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A node's response to a query about its state in a group. */
public sealed interface GroupReport {
    /** The node did not respond, so its state is unknown. */
    record Unknown(String reason) implements GroupReport {}

    /** The node is running but is not in the group: it has no stored vote or log. */
    record None() implements GroupReport {}

    /**
     * The node participates in the group.
     *
     * @param term the latest term in its log, or the term in which it leads; 0 if its log is empty
     * @param leader the leader's id; null if it knows none
     * @param voters the ids of the voters in its configuration
     * @param listeners the ids of the non-voters
     * @param last its last log index; -1 if the log is empty
     */
    record Part(long term, @Nullable String leader, Set<String> voters, Set<String> listeners, long last)
            implements
                GroupReport {
        public Part {
            voters = Set.copyOf(voters);
            listeners = Set.copyOf(listeners);
        }

        /** Returns whether the node has never seen a leader. A new leader always appends an entry first. */
        boolean isFresh() {
            return leader == null && last < 0;
        }
    }
}

package dev.highlander.console.model;

import java.util.List;

/**
 * The Raft group, as this node sees it.
 *
 * @param node this node's id
 * @param role {@code leader}, {@code follower}, {@code candidate}, {@code listener} or {@code starting}
 * @param term its term
 * @param leader the leader's id; empty if unknown
 * @param committed the commit index; -1 if there is none
 * @param applied the last applied index; -1 if there is none
 * @param elections the number of leader changes since this node started
 * @param waiting why it has not joined the group yet; otherwise empty
 * @param members sorted by id
 */
public record RaftView(String node, String role, long term, String leader, long committed, long applied, long elections,
        String waiting, List<Member> members) {
    /** Copies the list. */
    public RaftView {
        members = List.copyOf(members);
    }

    /**
     * A member of the group.
     *
     * @param id its name
     * @param address its Raft address
     * @param votes whether it is a voting member
     * @param behind how many committed entries it lacks; -1 unless this node is the leader
     * @param silent the milliseconds since the leader's last contact with it; -1 unless this node is the leader
     */
    public record Member(String id, String address, boolean votes, long behind, long silent) {}
}

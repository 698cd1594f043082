package dev.highlander.ownership.raft;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One node's view of a Raft group.
 *
 * @param group the group's name
 * @param node the reporting node's id
 * @param role its role
 * @param term its term
 * @param leader the leader's id; null if unknown
 * @param committed the commit index
 * @param applied the last index that it has applied
 * @param members all members, sorted by id
 */
public record RaftStatus(String group, String node, Role role, long term, @Nullable String leader, long committed,
        long applied, List<Peer> members) {
    public RaftStatus {
        members = List.copyOf(members);
    }

    /** Returns a copy with the given term. */
    RaftStatus in(long newest) {
        return new RaftStatus(group, node, role, newest, leader, committed, applied, members);
    }

    /** Returns a copy in which the reporting node is a non-voter. */
    RaftStatus withoutOwnVote() {
        return new RaftStatus(group, node, role, term, leader, committed, applied, members.stream()
                .map(peer -> peer.id().equals(node)
                        ? new Peer(node, peer.address(), false, peer.match(), peer.silentMillis())
                        : peer)
                .toList());
    }

    /** A node's role in a group. */
    public enum Role {
        /** Accepts commands. */
        LEADER,
        /** Replicates the log, and votes. */
        FOLLOWER,
        /** Asks for votes. */
        CANDIDATE,
        /** Replicates the log without a vote, until it is promoted. */
        LISTENER,
        /** Has not joined yet, has left, or cannot write its log. */
        STARTING
    }

    /**
     * A member.
     *
     * @param id its id
     * @param address its advertised address
     * @param votes false for a listener, and in a node's own status until it has caught up
     * @param match the last index that the leader knows it to have applied; -1 unless the reporting node is the leader
     * @param silentMillis the time since the leader last heard from it; -1 unless the reporting node is the leader
     */
    public record Peer(String id, String address, boolean votes, long match, long silentMillis) {}
}

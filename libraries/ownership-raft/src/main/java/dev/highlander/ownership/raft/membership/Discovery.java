package dev.highlander.ownership.raft.membership;

import dev.highlander.ownership.raft.RaftMember;
import java.io.IOException;
import java.util.List;

/** Finds the members of a Raft group. Implementations must be thread-safe. */
public interface Discovery {
    /**
     * Returns the nodes that should be members now, including this one if it is already discoverable.
     *
     * @throws IOException if the lookup fails
     */
    List<RaftMember> members() throws IOException;

    /**
     * Returns whether the member list is dynamic. If so, an unreachable member that is no longer listed is eventually
     * removed.
     */
    boolean watched();

    /**
     * Returns whether this node may bootstrap a group if none exists. Two nodes must never bootstrap separate groups,
     * even if their discovery results differ.
     *
     * @param self this node's id
     * @param named the latest result of {@link #members}
     */
    Founding founding(String self, List<RaftMember> named);

    /** Returns a static member list, which must be the same on every node. The members bootstrap the group together. */
    static Discovery fixed(List<RaftMember> members) {
        return new FixedMembers(members);
    }
}

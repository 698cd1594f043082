package dev.highlander.ownership.raft.membership;

import dev.highlander.ownership.raft.RaftMember;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** Whether a node may bootstrap a group if none exists. */
public sealed interface Founding {
    /**
     * The node may bootstrap once all required peers have confirmed that no group exists.
     *
     * @param asked the ids of the required peers; this node's own id is ignored
     * @param members the initial members, including this node
     */
    record Allowed(Set<String> asked, List<RaftMember> members) implements Founding {
        public Allowed {
            asked = Set.copyOf(asked);
            members = List.copyOf(members);
        }

        Set<String> ids() {
            TreeSet<String> ids = new TreeSet<>();
            members.forEach(member -> ids.add(member.id()));
            return ids;
        }
    }

    /** The node may not bootstrap, at least for now. */
    record Denied(String reason) implements Founding {}
}

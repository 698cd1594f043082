package dev.highlander.ownership.raft;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;

/** The group's current voters and listeners (non-voters), as reported by the leader. */
record Membership(RaftPeerId leader, List<RaftPeer> voters, List<RaftPeer> listeners) {
    static Membership of(RaftStatus leading) {
        List<RaftPeer> voters = new ArrayList<>();
        List<RaftPeer> listeners = new ArrayList<>();
        for (RaftStatus.Peer member : leading.members()) {
            RaftPeer peer = RaftPeer.newBuilder().setId(member.id()).setAddress(member.address()).build();
            (member.votes() ? voters : listeners).add(peer);
        }
        return new Membership(RaftPeerId.valueOf(leading.node()), voters, listeners);
    }

    List<RaftPeer> all() {
        return Stream.concat(voters.stream(), listeners.stream()).toList();
    }

    RaftPeer peer(String member) {
        return all().stream().filter(peer -> peer.getId().toString().equals(member)).findFirst()
                .orElseThrow(() -> new RaftException("raft member '" + member + "': expected one of "
                        + all().stream().map(peer -> peer.getId().toString()).sorted().toList()));
    }

    Membership with(RaftPeer peer, boolean votes) {
        Membership rest = without(peer);
        List<RaftPeer> more = new ArrayList<>(votes ? rest.voters : rest.listeners);
        more.add(peer);
        return votes
                ? new Membership(leader, more, rest.listeners)
                : new Membership(leader, rest.voters, more);
    }

    Membership without(RaftPeer peer) {
        return new Membership(leader, voters.stream().filter(other -> !other.getId().equals(peer.getId())).toList(),
                listeners.stream().filter(other -> !other.getId().equals(peer.getId())).toList());
    }
}

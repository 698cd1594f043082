package dev.highlander.ownership.raft;

import java.util.Collection;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.CommitInfoProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;

/** Tracks whether the membership in this node's log has taken effect since the log was opened. Thread-safe. */
final class MembershipProgress {
    private static final long UNKNOWN = Long.MAX_VALUE;

    /** The group's commit index when this node first heard from a leader. */
    private volatile long catchUpIndex = UNKNOWN;
    private volatile boolean jointApplied;

    void heardLeader(List<CommitInfoProto> commits) {
        if (catchUpIndex == UNKNOWN) {
            catchUpIndex = commits.stream().mapToLong(CommitInfoProto::getCommitIndex).max().orElse(-1);
        }
    }

    void applied(RaftConfigurationProto members) {
        jointApplied = members.getOldPeersCount() > 0;
    }

    /**
     * Whether this node may be listed as a voter without being one. That is so during its promotion, and while it replays older memberships, in which
     * it voted before it lost its log.
     */
    boolean isVotePending(RaftServer.Division division) {
        DivisionInfo info = division.getInfo();
        Collection<RaftPeer> before = division.getRaftConf().getPreviousPeers();
        return info.isListener() || (!before.isEmpty() && !before.contains(division.getPeer()))
                || (!info.isLeader() && info.getLeaderId() != null && info.getLastAppliedIndex() < catchUpIndex);
    }

    /**
     * Whether a change is in flight that may need this node's vote: a joint configuration, or a third member joining
     * two voters.
     */
    boolean isNeededForChange(RaftServer.Division division) {
        RaftConfiguration members = division.getRaftConf();
        boolean joining = !members.getCurrentPeers(RaftPeerRole.LISTENER).isEmpty()
                || division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoCount() > 1;
        return members.getCurrentPeers().contains(division.getPeer())
                && (jointApplied || !members.getPreviousPeers().isEmpty()
                        || (members.getCurrentPeers().size() == 2 && joining));
    }
}

package dev.highlander.ownership.raft;

import dev.highlander.ownership.raft.internal.RatisFields;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.server.RaftConfiguration;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.LogProtoUtils;

/**
 * Works around a bug in Ratis 3.3.0. During a promotion, its joint configuration lists the member twice: as an old
 * listener and as a new voter. Status requests then fail, and a node that wins an election fails in
 * {@code LeaderStateImpl}'s constructor and never becomes a candidate again.
 */
final class JointMembership {
    private JointMembership() {}

    /** Drops the old listeners from the configuration in memory. They count in no quorum. */
    static void dropOldListeners(RaftServer.Division division) {
        RaftConfiguration joint = division.getRaftConf();
        if (!joint.getPreviousPeers(RaftPeerRole.LISTENER).isEmpty()) {
            RaftConfiguration without = LogProtoUtils.toRaftConfiguration(LogEntryProto.newBuilder()
                    .setConfigurationEntry(LogProtoUtils.toRaftConfigurationProtoBuilder(joint).clearOldListeners())
                    .build());
            RatisFields.set(joint, "oldConf", RatisFields.get(without, "oldConf"));
        }
    }
}

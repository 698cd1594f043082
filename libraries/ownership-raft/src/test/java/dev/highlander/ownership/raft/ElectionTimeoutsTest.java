package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ElectionTimeoutsTest {
    @Test
    void aGroupThatHasNotStartedShowsNoSilence(@TempDir Path folder) throws Exception {
        RaftProperties properties = new RaftProperties();
        RaftServerConfigKeys.setStorageDir(properties, List.of(folder.toFile()));
        GrpcConfigKeys.Server.setHost(properties, "127.0.0.1");
        RaftPeer self = RaftPeer.newBuilder().setId("a").setAddress("127.0.0.1:0").build();
        RaftGroup group = RaftGroup.valueOf(RaftGroupId.randomId(), self);

        try (RaftServer server = RaftServer.newBuilder().setServerId(self.getId()).setGroup(group)
                .setProperties(properties).setStateMachine(new BaseStateMachine()).build()) {
            assertThat(ElectionTimeouts.silence(server.getDivision(group.getGroupId()).getInfo())).isZero();
        }
    }
}

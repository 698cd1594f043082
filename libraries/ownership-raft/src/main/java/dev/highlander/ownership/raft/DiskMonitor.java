package dev.highlander.ownership.raft;

import dev.highlander.ownership.internal.LibraryThreads;
import java.io.IOException;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.client.impl.ClientProtoUtils;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.proto.RaftProtos.ServerRpcProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.rpc.CallId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.thirdparty.io.grpc.StatusRuntimeException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reports a hung or slow disk, and moves the leadership away from it, as {@link DiskLatency} decides. Ratis commits
 * only what the leader has synced, but its heartbeats need no disk, so no follower would campaign by itself.
 *
 * <p>It has its own thread, because that of the {@link GroupLifecycle} may wait for the disk. It uses the system clock,
 * as Ratis does.
 */
final class DiskMonitor implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(DiskMonitor.class);

    private final RaftReplica replica;
    private final RaftConfig config;
    private final DiskLatency latency;
    private final CountDownLatch closed = new CountDownLatch(1);
    // Confined to its thread.
    private long yieldNotBefore = System.nanoTime();

    DiskMonitor(RaftReplica replica, RaftConfig config) {
        this.replica = replica;
        this.config = config;
        this.latency = new DiskLatency(config.leaseTtl(), config.requestTimeout());
    }

    void start() {
        LibraryThreads.named("raft-disk-" + replica.group()).start(this::run);
    }

    @Override
    public void close() {
        closed.countDown();
    }

    private void run() {
        try {
            while (!closed.await(latency.period().toNanos(), TimeUnit.NANOSECONDS)) {
                try {
                    check();
                } catch (RuntimeException e) {
                    // Ratis throws if its log closes, or its role changes, during a query.
                    LOG.debug("group={} event=raft-disk-not-checked", replica.group(), e);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void check() {
        long now = System.nanoTime();
        boolean logIsFinal = latency.rejectsCommands();
        RaftServer.Division division = replica.division();
        if (division == null || replica.role() == RaftStatus.Role.STARTING) {
            latency.observe(-1, -1, Map.of(), now);
        } else {
            long term = division.getInfo().getCurrentTerm();
            long last = division.getRaftLog().getNextIndex() - 1;
            latency.observe(last, division.getRaftLog().getFlushIndex(), matchIndexes(division), now);
            Optional<String> successor = latency.successor();
            if (logIsFinal && successor.isPresent() && now - yieldNotBefore >= 0) {
                yieldNotBefore = now + config.leaseTtl().toNanos();
                yieldTo(successor.get(), TermIndex.valueOf(term, last),
                        division);
            }
        }
        replica.machine().disk().setStalled(latency.isStalled(), latency.limit());
        replica.machine().rejectCommands(latency.rejectsCommands());
    }

    private static Map<String, Long> matchIndexes(RaftServer.Division division) {
        long[] indexes = division.getInfo().getFollowerMatchIndices();
        if (indexes == null) {
            return Map.of();
        }
        // Ratis lists both in the order of its log appenders.
        List<ServerRpcProto> followers = division.getInfo().getRoleInfoProto().getLeaderInfo().getFollowerInfoList();
        Map<String, Long> matched = new HashMap<>();
        for (int i = 0; i < Math.min(indexes.length, followers.size()); i++) {
            RaftPeerId id = RaftPeerId.valueOf(followers.get(i).getId().getId());
            if (division.getRaftConf().getPeer(id, RaftPeerRole.FOLLOWER) != null) {
                matched.put(id.toString(), indexes[i]);
            }
        }
        return Collections.unmodifiableMap(matched);
    }

    /**
     * Tells a follower to campaign ({@code TimeoutNow}), which is safe at any time. Ratis' own transfer is refused until the term's first
     * entry or a membership change is committed, and this leader cannot commit.
     */
    private void yieldTo(String successor, TermIndex last, RaftServer.Division division) {
        LOG.warn("group={} event=raft-leader-yields to={} reason=\"its disk is hung or too slow\"", replica.group(),
                successor);
        StartLeaderElectionRequestProto request = StartLeaderElectionRequestProto.newBuilder()
                .setServerRequest(ClientProtoUtils.toRaftRpcRequestProtoBuilder(division.getId().toByteString(),
                        RaftPeerId.valueOf(successor), division.getMemberId().getGroupId())
                        .setCallId(CallId.getAndIncrement()))
                .setLeaderLastEntry(last.toProto()).build();
        try {
            division.getRaftServer().getServerRpc().startLeaderElection(request);
        } catch (IOException | StatusRuntimeException e) {
            LOG.info("group={} event=raft-not-handed-over reason=\"{}\"", replica.group(), RaftAdmin.reason(e));
        }
    }
}

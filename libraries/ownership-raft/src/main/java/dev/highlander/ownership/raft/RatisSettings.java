package dev.highlander.ownership.raft;

import dev.highlander.ownership.raft.tls.NodeTls;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.client.RaftClientConfigKeys;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.rpc.SupportedRpcType;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.util.SizeInBytes;
import org.apache.ratis.util.TimeDuration;
import org.jspecify.annotations.Nullable;

/** Our configuration in Ratis' words. */
final class RatisSettings {
    /** What the log holds is small: some bytes for each renewal. Ratis' own sizes are for logs of gigabytes. */
    private static final SizeInBytes SEGMENT = SizeInBytes.valueOf("256KB");
    private static final SizeInBytes PREALLOCATED = SizeInBytes.valueOf("64KB");
    /** Of one message between two nodes: some commands of the longest kind. */
    private static final SizeInBytes MESSAGE = SizeInBytes.valueOf(MessageLimits.ENTRY);
    /** The least that Ratis takes: a message, its length and its checksum. */
    private static final SizeInBytes WRITE_BUFFER = SizeInBytes.valueOf(MESSAGE.getSize() + 8);

    /** As entries are in the log; in the heap they take three times as much. */
    private static final SizeInBytes CACHED = SizeInBytes.valueOf("512KB");
    /** Left by a snapshot on request, for followers that are a moment behind. Ratis counts entries, so few: each may be a whole message. */
    private static final long KEPT_BEHIND = 16;
    static final int SNAPSHOTS = 2;
    /** How long answers are remembered for commands that are sent again, in request timeouts: one to send it, and one to arrive. And at least. */
    private static final int ANSWERS_KEPT = 2;
    private static final Duration ANSWERS_KEPT_AT_LEAST = Duration.ofSeconds(10);
    /**
     * Pauses of a leader before it turns to a follower again, in pairs of a length and how often. One that lives and lacks entries says so once or
     * twice. One that is gone costs a connection each time, ten times within the first 30 ms in Ratis, just when the new leader has other
     * things to do; and later one that comes back waits for the end of the pause, in Ratis up to 7 s.
     */
    private static final String TURNS_TO_FOLLOWER = "1ms,3, 100ms,10, 250ms,1000000";
    private static final TimeDuration NEVER = TimeDuration.valueOf(365, TimeUnit.DAYS);

    private RatisSettings() {}

    static RaftProperties properties(RaftConfig config) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.GRPC);
        if (config.bind() != null) {
            GrpcConfigKeys.Server.setHost(properties, config.bind());
        }
        GrpcConfigKeys.Server.setPort(properties, config.self().port());
        // One connection to each peer, which votes keep open: who becomes leader has no handshake to wait for.
        GrpcConfigKeys.Server.setHeartbeatChannel(properties, false);
        // A process that stood still for long comes back as a follower; it does not end itself.
        RaftServerConfigKeys.setCloseThreshold(properties, NEVER);
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, duration(config.electionMin()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, duration(config.electionMax()));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, duration(config.electionMin()));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, duration(config.electionMax()));
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, duration(config.requestTimeout()));
        RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
        // The server takes this for the pause of the JVM after which a leader steps down, and that could not back off. Its quorum decides instead.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, NEVER);
        // Answers are remembered for clients that ask again, and for what they had sent before and comes late. Ours ask within their patience, and
        // what is under way longer than the least of these is lost with its connection; a minute's answers are tens of megabytes.
        Duration patient = config.requestTimeout().multipliedBy(ANSWERS_KEPT);
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties,
                duration(patient.compareTo(ANSWERS_KEPT_AT_LEAST) < 0 ? ANSWERS_KEPT_AT_LEAST : patient));
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setTimeout(properties, duration(config.requestTimeout()));
        // Else a follower answers that it has entries which it has not: where two messages that begin with the same entry are under way, the longer
        // one is not written, and answered as if it were (ServerImplUtils.NavigableIndices.append, 3.3.0). So a write could be lost.
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        // Else a leader notes each commit in an entry of its own: twice the messages, and one more entry after it has told its successor to stand,
        // who then loses the election for its shorter log. A node that starts learns what is committed from the leader, as in Raft's paper.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SEGMENT);
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, PREALLOCATED);
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, WRITE_BUFFER);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, CACHED);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, KEPT_BEHIND);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, MESSAGE);
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, TURNS_TO_FOLLOWER);
        // Ratis takes a snapshot when it stops. While it runs, LogGrowth says when: Ratis cannot count bytes.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, Long.MAX_VALUE);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, SNAPSHOTS);
        return properties;
    }

    /** Changes what the server has read when it was built, and each group reads again for another purpose. */
    static void forGroups(RaftProperties properties, RaftConfig config) {
        // Who led and heard of no majority for a moment stands again soon: it may be the only one whose log is good enough. Ratis waits 10 s.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, duration(config.electionMax()));
        // Ratis ignores an election timer that is 300 ms late, so on a machine where each one is, nobody stands. The pre-vote protects a leader.
        RaftServerConfigKeys.setSleepDeviationThreshold(properties, NEVER);
    }

    /** For who only asks. */
    static RaftProperties client(Duration patience) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.GRPC);
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, duration(patience));
        // A backup is one message.
        GrpcConfigKeys.setMessageSizeMax(properties, SizeInBytes.valueOf("1GB"));
        return properties;
    }

    static Parameters parameters(@Nullable NodeTls tls) {
        Parameters parameters = new Parameters();
        if (tls != null) {
            GrpcConfigKeys.TLS.setConf(parameters, tls.channels());
            GrpcConfigKeys.Server.setServicesCustomizer(parameters, tls.server());
        }
        return parameters;
    }

    static RaftPeer peer(RaftMember member) {
        return RaftPeer.newBuilder().setId(member.id()).setAddress(member.address()).build();
    }

    static RaftGroupId groupId(String name) {
        return RaftGroupId.valueOf(UUID.nameUUIDFromBytes(("highlander/" + name).getBytes(StandardCharsets.UTF_8)));
    }

    static RaftGroup group(String name, List<RaftMember> members) {
        return RaftGroup.valueOf(groupId(name), members.stream().map(RatisSettings::peer).toList());
    }

    static TimeDuration duration(Duration duration) {
        return TimeDuration.valueOf(duration.toNanos(), TimeUnit.NANOSECONDS);
    }
}

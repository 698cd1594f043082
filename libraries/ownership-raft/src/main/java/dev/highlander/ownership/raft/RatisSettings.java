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

/** Translates a {@link RaftConfig} to Ratis properties. */
final class RatisSettings {
    /**
     * Segments are small, because a renewal takes only a few bytes. Ratis' defaults are meant for logs of gigabytes.
     */
    private static final SizeInBytes SEGMENT = SizeInBytes.valueOf("256KB");
    private static final SizeInBytes PREALLOCATED = SizeInBytes.valueOf("64KB");
    /** The maximum size of an AppendEntries batch, which fits several of the largest commands. */
    private static final SizeInBytes MESSAGE = SizeInBytes.valueOf(MessageLimits.ENTRY);
    /** The minimum that Ratis accepts: one message, its length and its checksum. */
    private static final SizeInBytes WRITE_BUFFER = SizeInBytes.valueOf(MESSAGE.getSize() + 8);

    /** The size of the segment cache in serialized bytes. The entries take three times as much heap. */
    private static final SizeInBytes CACHED = SizeInBytes.valueOf("512KB");
    /**
     * The entries retained after a requested snapshot, for slightly lagging followers. The number is low because Ratis
     * counts entries, and each may be as large as a message.
     */
    private static final long RETAINED_ENTRIES = 16;
    static final int SNAPSHOTS = 2;
    /** The expiry of the retry cache, in request timeouts: one for a retry to be sent, and one for it to arrive. */
    private static final int RETRY_CACHE_TIMEOUTS = 2;
    private static final Duration MIN_RETRY_CACHE_EXPIRY = Duration.ofSeconds(10);
    /**
     * The leader's backoff for AppendEntries retries, as pairs of delay and count. A live follower that lacks entries
     * needs only one or two quick retries. For a dead follower, Ratis' default makes ten connection attempts in the
     * first 30 ms, when a new leader is busiest, and later keeps a restarted follower waiting for up to 7 s.
     */
    private static final String APPEND_RETRY_POLICY = "1ms,3, 100ms,10, 250ms,1000000";
    private static final TimeDuration NEVER = TimeDuration.valueOf(365, TimeUnit.DAYS);

    private RatisSettings() {}

    static RaftProperties properties(RaftConfig config) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.GRPC);
        if (config.bind() != null) {
            GrpcConfigKeys.Server.setHost(properties, config.bind());
        }
        GrpcConfigKeys.Server.setPort(properties, config.self().port());
        // Use one connection per peer. It is already open for votes, so a new leader need not wait for a handshake.
        GrpcConfigKeys.Server.setHeartbeatChannel(properties, false);
        // After a long JVM pause, continue as a follower instead of shutting down.
        RaftServerConfigKeys.setCloseThreshold(properties, NEVER);
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, duration(config.electionMin()));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, duration(config.electionMax()));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, duration(config.electionMin()));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, duration(config.electionMax()));
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, duration(config.requestTimeout()));
        RaftServerConfigKeys.LeaderElection.setPreVote(properties, true);
        // The server uses this as the JVM pause after which a leader steps down, a limit that cannot back off. Rely on
        // the leader's quorum check instead.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, NEVER);
        // The retry cache detects retried and delayed duplicates. Our clients retry only within their request timeout,
        // and a request delayed beyond the minimum expiry is lost with its connection. Caching replies for a minute
        // would take tens of megabytes.
        Duration expiry = config.requestTimeout().multipliedBy(RETRY_CACHE_TIMEOUTS);
        RaftServerConfigKeys.RetryCache.setExpiryTime(properties,
                duration(expiry.compareTo(MIN_RETRY_CACHE_EXPIRY) < 0 ? MIN_RETRY_CACHE_EXPIRY : expiry));
        RaftServerConfigKeys.Read.setOption(properties, RaftServerConfigKeys.Read.Option.LINEARIZABLE);
        RaftServerConfigKeys.Read.setTimeout(properties, duration(config.requestTimeout()));
        // With this feature, a follower can acknowledge entries that it does not have, and a write can be lost: if two
        // requests in flight start at the same entry, the longer one is acknowledged but not written
        // (ServerImplUtils.NavigableIndices.append, 3.3.0).
        RaftServerConfigKeys.Log.setAppendEntriesComposeEnabled(properties, false);
        // With this feature, the leader records each commit in an extra entry. That doubles the messages, and an entry
        // appended during a leadership transfer makes the successor lose the election for its shorter log. Without it,
        // a restarted node learns the commit index from the leader, as in the Raft paper.
        RaftServerConfigKeys.Log.setLogMetadataEnabled(properties, false);
        RaftServerConfigKeys.Log.setSegmentSizeMax(properties, SEGMENT);
        RaftServerConfigKeys.Log.setPreallocatedSize(properties, PREALLOCATED);
        RaftServerConfigKeys.Log.setWriteBufferSize(properties, WRITE_BUFFER);
        RaftServerConfigKeys.Log.setSegmentCacheSizeMax(properties, CACHED);
        RaftServerConfigKeys.Log.setPurgeUptoSnapshotIndex(properties, true);
        RaftServerConfigKeys.Log.setPurgePreservationLogNum(properties, RETAINED_ENTRIES);
        RaftServerConfigKeys.Log.setPurgeGap(properties, 1);
        RaftServerConfigKeys.Log.Appender.setBufferByteLimit(properties, MESSAGE);
        RaftServerConfigKeys.Log.Appender.setRetryPolicy(properties, APPEND_RETRY_POLICY);
        // Ratis takes a snapshot on shutdown. At other times LogGrowth triggers them, because Ratis cannot count bytes.
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, Long.MAX_VALUE);
        RaftServerConfigKeys.Snapshot.setRetentionFileNum(properties, SNAPSHOTS);
        return properties;
    }

    /**
     * Overrides properties after the server is built. Each group reads them again, for a different purpose than the
     * server.
     */
    static void forGroups(RaftProperties properties, RaftConfig config) {
        // A leader that briefly lost its quorum must campaign again soon, since it may have the only up-to-date log.
        // Ratis' default is 10 s.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, duration(config.electionMax()));
        // Ratis ignores an election timer that fires 300 ms late, so an overloaded node would never campaign. Pre-vote
        // already protects a healthy leader.
        RaftServerConfigKeys.setSleepDeviationThreshold(properties, NEVER);
    }

    /** The properties of an admin client. */
    static RaftProperties client(Duration timeout) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, SupportedRpcType.GRPC);
        RaftClientConfigKeys.Rpc.setRequestTimeout(properties, duration(timeout));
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

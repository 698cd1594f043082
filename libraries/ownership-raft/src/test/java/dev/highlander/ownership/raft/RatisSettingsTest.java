package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.grpc.GrpcConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.junit.jupiter.api.Test;

/** Pins the Ratis settings on which guarantees depend. {@code RatisSettings} gives the reason for each. */
class RatisSettingsTest {
    private final RaftConfig config = RaftConfig.builder("a", List.of(RaftMember.parse("a=127.0.0.1:7070"))).insecure()
            .requestTimeout(Duration.ofMillis(150)).build();
    private final RaftProperties properties = RatisSettings.properties(config);

    @Test
    void followerAcknowledgesOnlyFlushedEntries() {
        assertThat(RaftServerConfigKeys.Log.appendEntriesComposeEnabled(properties)).isFalse();
        assertThat(RaftServerConfigKeys.Log.unsafeFlushEnabled(properties)).isFalse();
        assertThat(RaftServerConfigKeys.Log.asyncFlushEnabled(properties)).isFalse();
        assertThat(RaftServerConfigKeys.Log.useMemory(properties)).isFalse();
    }

    @Test
    void heartbeatsDoNotOvertakeEntries() {
        assertThat(GrpcConfigKeys.Server.heartbeatChannel(properties)).isFalse();
    }

    @Test
    void retryCacheKeepsResponsesForLateRetries() {
        assertThat(RaftServerConfigKeys.RetryCache.expiryTime(properties).toLong(TimeUnit.SECONDS))
                .isGreaterThanOrEqualTo(10);
    }

    @Test
    void aPauseNeitherEndsALeadershipNorPreventsAnElection() {
        assertThat(RaftServerConfigKeys.LeaderElection.leaderStepDownWaitTime(properties).toLong(TimeUnit.DAYS))
                .isPositive();
        RatisSettings.forGroups(properties, config);
        assertThat(RaftServerConfigKeys.sleepDeviationThreshold(properties).toLong(TimeUnit.DAYS)).isPositive();
        assertThat(RaftServerConfigKeys.LeaderElection.leaderStepDownWaitTime(properties).toLong(TimeUnit.MILLISECONDS))
                .isEqualTo(300);
    }

    @Test
    void enablesPreVoteAndLinearizableReads() {
        assertThat(RaftServerConfigKeys.LeaderElection.preVote(properties)).isTrue();
        assertThat(RaftServerConfigKeys.Read.option(properties))
                .isEqualTo(RaftServerConfigKeys.Read.Option.LINEARIZABLE);
    }
}

package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.time.SystemTime;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ElectionTimeoutsTest {
    /** Fails when a new version of Ratis keeps its timeout elsewhere. */
    @Test
    void ratisGetsALongerTimeoutWhenLeadersDoNotLast(@TempDir Path folder) throws Exception {
        try (SystemTime time = new SystemTime("test-time");
                TestGroup group = new TestGroup(folder, time, 1, List.of("default"));
                RaftNode node = RaftNode.start(
                        group.config("n0").electionTimeout(Duration.ofMillis(50), Duration.ofMillis(100)).build(), time,
                        InstantSource.system())) {
            RaftReplica replica = node.replica("default");
            int longest = TestGroup.await("a longer timeout", () -> {
                if (!replica.leads()) {
                    return null;
                }
                replica.endTerm().toCompletableFuture().get();
                int millis = Objects.requireNonNull(replica.division()).properties().maxRpcTimeoutMs();
                return millis > 100 ? millis : null;
            });
            assertThat(longest).isGreaterThanOrEqualTo(200);
        }
    }
}

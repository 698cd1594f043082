package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.ownership.raft.state.CommandCodec;
import dev.highlander.ownership.raft.state.MapEntry;
import dev.highlander.ownership.time.SystemTime;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Nodes that read version 1, and nodes that also read batches. */
@Tag("integration")
@Execution(ExecutionMode.CONCURRENT)
class RollingUpgradeTest {
    private static final int OLD = CommandCodec.OLDEST;
    private static final int NEW = CommandCodec.BATCHES;
    private static final int WRITES = 100;

    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    Path folder;

    @Test
    void theGroupGoesOnToANewerVersionWhenTheLastMemberReadsIt() throws Exception {
        try (SystemTime time = new SystemTime("test-time");
                TestGroup group = new TestGroup(folder, time, 3, List.of("default"))) {
            group.reads(OLD);
            for (RaftMember member : group.members()) {
                group.start(member.id());
            }
            group.awaitReady();
            get(group.leader().map().put("key", "old"));
            TestGroup.await("all have announced", () -> group.leader().versions().size() == 3 ? "3" : null);
            group.reads(NEW);
            for (String id : List.of("n0", "n1")) {
                group.stop(id);
                group.start(id);
                TestGroup.await(id + " has announced",
                        () -> Integer.valueOf(NEW).equals(group.leader().versions().get(id)) ? id : null);
            }
            assertThat(group.leader().version()).as("n2 does not read it").isEqualTo(OLD);
            get(group.leader().map().put("key", "mixed"));
            assertThat(writeAtOnce(group.leader())).as("an entry for each write").isGreaterThanOrEqualTo(WRITES);
            assertThat(get(group.replica("n2").map().get("key")).map(MapEntry::value)).contains("mixed");

            group.stop("n2");
            group.start("n2");

            TestGroup.await("adopted by all", () -> group.members().stream()
                    .allMatch(member -> group.replica(member.id()).version() == NEW) ? NEW : null);
            get(group.leader().map().put("key", "new"));
            assertThat(writeAtOnce(group.follower())).as("batched").isLessThan(WRITES);
            for (RaftMember member : group.members()) {
                assertThat(get(group.replica(member.id()).map().get("key")).map(MapEntry::value))
                        .isEqualTo(Optional.of("new"));
            }

            downgraded(group);
        }
    }

    /** Restarts a node with the old release, both with its log and without it. */
    private void downgraded(TestGroup group) throws Exception {
        String old = group.follower().status().node();
        group.stop(old);
        get(group.leader().map().put("key", "newer"));
        group.reads(OLD);
        assertThatThrownBy(() -> group.start(old)).isInstanceOf(IOException.class)
                .hasMessageContaining("version " + NEW + ", expected " + OLD + ": a newer node wrote it");

        LogFolders.setAside(folder.resolve(old), false);
        RaftNode node = group.start(old);
        String reason = TestGroup.await(old + " says why it takes no part", () -> {
            String told = node.waitingFor("default");
            return told.contains("version") ? told : null;
        });
        assertThat(reason).endsWith(": version " + NEW + ", expected " + OLD
                + ": a newer node wrote it; start this node with a release that reads version " + NEW);
        assertThat(group.leader().status().members()).filteredOn(RaftStatus.Peer::votes).extracting(RaftStatus.Peer::id)
                .as("it does not count").doesNotContain(old);
        get(group.leader().map().put("key", "newest"));

        group.stop(old);
        group.reads(NEW);
        group.start(old);
        assertThat(TestGroup.await(old + " has caught up", () -> {
            // If its log ends before its admission, it responds only after reopening the log.
            Optional<MapEntry> read = get(
                    group.replica(old).map().get("key").exceptionally(ignored -> Optional.empty()));
            return read.orElse(null);
        }).value()).isEqualTo("newest");
    }

    @Test
    void aStateOfANewerVersionIsNotTakenForDamage() throws Exception {
        try (SystemTime time = new SystemTime("test-time");
                TestGroup group = new TestGroup(folder, time, 1, List.of("default"))) {
            group.reads(NEW);
            group.start("n0");
            TestGroup.await("announced", () -> group.leader().versions().get("n0"));
            assertThat(group.leader().version()).as("while the map is unused").isEqualTo(OLD);
            get(group.leader().map().put("key", "value"));
            TestGroup.await("adopted", () -> group.leader().version() == NEW ? NEW : null);
            get(group.leader().snapshot());
            group.stop("n0");
            group.reads(OLD);

            assertThatThrownBy(() -> group.start("n0")).isInstanceOf(IOException.class)
                    .hasMessageContaining("state: version " + NEW + ", expected " + OLD + ": a newer node wrote it")
                    .hasMessageNotContaining("forget");
        }
    }

    /** Returns how many log entries it took. */
    private static long writeAtOnce(RaftReplica replica) throws Exception {
        get(replica.map().get("key"));
        long before = replica.status().applied();
        List<CompletionStage<MapEntry>> writes = IntStream.range(0, WRITES)
                .mapToObj(i -> replica.map().put("many-" + i, "value-" + i)).toList();

        List<MapEntry> written = new ArrayList<>();
        for (int i = 0; i < WRITES; i++) {
            MapEntry entry = get(writes.get(i));
            assertThat(entry.value()).isEqualTo("value-" + i);

            written.add(entry);
        }
        assertThat(get(replica.map().list("many-"))).containsExactlyInAnyOrderElementsOf(written);
        assertThat(written).extracting(MapEntry::revision).doesNotHaveDuplicates();
        return replica.status().applied() - before;
    }

    private static <T> T get(CompletionStage<T> stage) throws Exception {
        return stage.toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
}

package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.time.SystemTime;
import java.io.File;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogTrimmingTest {
    private static final int MIB = 1 << 20;

    @Test
    void aSnapshotIsDueByEntriesOrByBytes() {
        LogGrowth growth = new LogGrowth();
        assertThat(untilDue(growth, 100)).isEqualTo(4_096);
        growth.restart(1_000);
        assertThat(untilDue(growth, MIB)).isEqualTo(4);
        growth.restart(20 * MIB);
        assertThat(untilDue(growth, MIB)).isEqualTo(10);
    }

    private static int untilDue(LogGrowth growth, int size) {
        int entries = 1;
        while (!growth.add(size)) {
            entries++;
        }
        return entries;
    }

    @Test
    @Tag("long")
    void anOverwrittenEntryKeepsTheLogSmallAndANodeThatWasAwayCatchesUp(@TempDir Path folder) throws Exception {
        Path relative = Path.of("").toRealPath().relativize(folder);
        try (SystemTime time = new SystemTime("test-time"); TestGroup group = new TestGroup(relative, time, 3)) {
            String away = group.follower().status().node();
            group.stop(away);
            RaftReplica leader = group.leader();
            for (int i = 0; i < 400; i++) {
                leader.map().put("state", "x".repeat(60_000) + i).toCompletableFuture().get();
            }
            assertThat(size(folder.toFile())).as("two logs, after 23 MiB each").isLessThan(20 * MIB);

            long written = leader.status().applied();
            group.start(away);
            TestGroup.await("caught up", () -> group.replica(away).status().applied() >= written ? true : null);
            String follower = group.follower().status().node();
            group.stop(follower);
            group.start(follower);
            group.stop(group.leader().status().node());
            assertThat(group.leader().map().get("state").toCompletableFuture().get().orElseThrow().value())
                    .endsWith("x399");
        }
    }

    /** A file that is deleted meanwhile counts as empty. */
    private static long size(File file) {
        File[] children = file.listFiles();
        return children == null ? file.length() : Stream.of(children).mapToLong(LogTrimmingTest::size).sum();
    }
}

package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testsupport.ChildProcesses;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real nodes in a process that runs for a seventh of the time, so that nearly all of Ratis' timers are late. */
@Tag("long")
class StalledGroupTest {
    private static final Duration STALL = Duration.ofSeconds(1);
    private static final Duration RUN = Duration.ofMillis(150);
    /** More than two leases. */
    private static final int STALLS_UNDER_ONE_OWNER = 30;
    private static final int MOST_STALLS = 200;

    /** Three nodes with the default election timeouts and a long lease, which keep their logs in the given folder. */
    public static void main(String[] arguments) throws Exception {
        SystemTime time = new SystemTime("test-time");
        TestGroup group = new TestGroup(Path.of(arguments[0]), time, 3, List.of("default"));
        for (RaftMember member : group.members()) {
            RaftConfig config = RaftConfig.builder(member.id(), group.members()).bind("127.0.0.1").insecure()
                    .dataDir(Path.of(arguments[0], member.id())).leaseTtl(Duration.ofSeconds(15)).build();
            RaftNode.start(config, time, InstantSource.system()).whileLeader("default",
                    ignored -> new CountDownLatch(1).await());
        }
        new CountDownLatch(1).await();
    }

    @Test
    void aLeaderIsElectedAndKeepsItsLease(@TempDir Path folder) throws Exception {
        Path log = folder.resolve("output");
        Process nodes = ChildProcesses
                .start(new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-XX:TieredStopAtLevel=1", "-classpath", System.getProperty("java.class.path"),
                        StalledGroupTest.class.getName(), folder.toString()).redirectErrorStream(true)
                        .redirectOutput(log.toFile()));
        try {
            TestGroup.await("an owner", () -> Files.readString(log).contains("event=gained") ? true : null);
            int owned = 0;
            List<String> before = List.of();
            for (int stalls = 0; owned < STALLS_UNDER_ONE_OWNER; stalls++) {
                assertThat(stalls).as("stalls, with the changes %s", before).isLessThan(MOST_STALLS);
                signal(nodes, "STOP", STALL);
                signal(nodes, "CONT", RUN);
                List<String> changes = Files.readAllLines(log).stream()
                        .filter(line -> line.contains("event=gained") || line.contains("event=lost")).toList();
                boolean hasOwner = changes.size() % 2 == 1;
                owned = hasOwner && changes.equals(before) ? owned + 1 : 0;
                before = changes;
            }
        } finally {
            nodes.destroyForcibly().waitFor();
        }
    }

    private static void signal(Process process, String signal, Duration thenWait) throws Exception {
        assertThat(
                ChildProcesses.start(new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process.pid())).waitFor())
                .isZero();
        Thread.sleep(thenWait);
    }
}

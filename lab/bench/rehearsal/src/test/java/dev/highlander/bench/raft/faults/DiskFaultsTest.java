package dev.highlander.bench.raft.faults;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.ownership.time.SystemTime;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** One round of the disk faults, with real processes and real errors from the kernel. */
@Tag("integration")
class DiskFaultsTest {
    @TempDir
    @SuppressWarnings("NullAway.Init") // filled by JUnit
    Path folder;

    @ParameterizedTest
    @EnumSource(names = {"FULL_DISK", "FAILING_WRITE"})
    void noAcknowledgedWriteIsLost(RaftFault fault) throws Exception {
        assumeTrue(fault != RaftFault.FULL_DISK || Files.isWritable(Path.of("/dev/loop-control")),
                "needs a loop device");
        assumeTrue(fault != RaftFault.FAILING_WRITE || SystemTool.isInstalled("prlimit"), "needs prlimit");
        assertSurvives(fault);
    }

    /** {@code StoredLogTest} tears an append at each byte, without processes. */
    @Test
    @Tag("long")
    void noAcknowledgedWriteIsLostToATornTail() throws Exception {
        assertSurvives(RaftFault.TORN_TAIL);
    }

    private void assertSurvives(RaftFault fault) throws Exception {
        List<String> progress = new ArrayList<>();
        try (SystemTime time = new SystemTime("test-timer")) {
            RaftFaultReport report = new RaftFaultSuite(
                    new RaftFaultOptions(List.of(fault), 1, Isolation.PROXY, Duration.ofMillis(300), 1),
                    folder, time, InstantSource.system(), progress::add).run();

            assertThat(progress).singleElement().asString().contains("run 1 of 1");
            assertThat(report.isClean()).as("%s", progress).isTrue();
        }
    }
}

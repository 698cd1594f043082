package dev.highlander.app.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.highlander.testsupport.ChildProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;

@Tag("integration")
class HangupTest {
    @Test
    @DisabledOnOs(OS.WINDOWS)
    void eachSighupReloadsTheConfigurationWithoutEndingTheProcess() throws IOException, InterruptedException {
        assumeFalse(isIgnored(), "run under nohup, which a JVM respects");
        AtomicInteger reloads = new AtomicInteger();
        Hangup.reloads(reloads::incrementAndGet);
        for (int time = 1; time <= 2; time++) {
            Process kill = ChildProcesses
                    .start(new ProcessBuilder("kill", "-HUP", Long.toString(ProcessHandle.current().pid())));
            assertThat(kill.waitFor()).isZero();
            int expected = time;
            await().until(() -> reloads.get() == expected);
        }
    }

    /** Whether this process inherited SIGHUP, signal 1, as ignored. */
    private static boolean isIgnored() throws IOException {
        return Files.readAllLines(Path.of("/proc/self/status")).stream().filter(line -> line.startsWith("SigIgn:"))
                .anyMatch(line -> (Long.parseUnsignedLong(line.substring(7).strip(), 16) & 1) == 1);
    }
}

package dev.highlander.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.testsupport.ProcessResult;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The script that ends a group of tests which hangs. */
@Tag("integration")
class FailOnSilenceTest {
    private static final String SCRIPT = "../../build/test-tiers/fail-on-silence";

    @Test
    void aCommandThatEndsKeepsItsOutputAndItsExitCode() throws Exception {
        ProcessResult result = ProcessResult.of(SCRIPT, "60", "sh", "-c", "echo one; printf two >&2; exit 7");

        assertThat(result).isEqualTo(new ProcessResult(7, "one\ntwo\n"));
    }

    @Test
    void aSilentCommandIsReportedAndKilledWithItsChild(@TempDir Path folder) throws Exception {
        Path pidFile = folder.resolve("pid");

        ProcessResult result = ProcessResult.of(SCRIPT, "3", "sh", "-c",
                "sleep 600 & echo $! >$0; echo '[INFO] Running StuckTest'; wait", pidFile.toString());

        assertThat(result.exitCode()).isOne();
        assertThat(result.output()).contains("no output for 3 s", "the last test was StuckTest", "\\_ sleep 600");
        long child = Long.parseLong(Files.readString(pidFile).strip());
        await().until(() -> ProcessHandle.of(child).flatMap(process -> process.info().command()).isEmpty());
    }
}

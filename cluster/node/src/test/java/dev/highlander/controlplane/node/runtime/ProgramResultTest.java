package dev.highlander.controlplane.node.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class ProgramResultTest {
    private static final Duration LONG = Duration.ofMinutes(1);

    @Test
    void aProgramGetsNoInputAndMaySayMoreThanAPipeHolds() throws InterruptedException {
        ProgramResult result = ProgramResult.of(new ProcessBuilder("sh", "-c", "cat; head -c 200000 /dev/zero; exit 3"),
                LONG);

        assertThat(result.exitCode()).isEqualTo(3);
        assertThat(result.output()).hasSize(200_000);
    }

    @Test
    void oneThatIsMissingIsNamed() throws InterruptedException {
        ProgramResult result = ProgramResult.of(new ProcessBuilder("no-such-program"), LONG);

        assertThat(result.exitCode()).isEqualTo(127);
        assertThat(result.output()).contains("no-such-program");
    }

    @Test
    void oneThatHangsWithItsOutputOpenIsKilled() throws InterruptedException {
        ProgramResult result = ProgramResult.of(new ProcessBuilder("tail", "-n4711", "-f", "/dev/null"),
                Duration.ofMillis(50));

        assertThat(result).isEqualTo(new ProgramResult(137, "it did not end within 50 ms"));
        await().until(() -> ProcessHandle.current().children()
                .noneMatch(child -> child.info().commandLine().orElse("").contains("-n4711")));
    }
}

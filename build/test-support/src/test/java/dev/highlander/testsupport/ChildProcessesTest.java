package dev.highlander.testsupport;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("integration")
class ChildProcessesTest {
    @Test
    void theReturnedProcessLeadsItsOwnGroupAndSession() throws IOException {
        Tools.require("setsid");
        Process child = ChildProcesses.start(new ProcessBuilder("cut", "-d", " ", "-f", "1,5,6", "/proc/self/stat"));

        assertThat(child.getInputStream()).asString(UTF_8).isEqualTo("%1$s %1$s %1$s\n", child.pid());
    }

    @Test
    void aProgramIsFoundAlthoughTheChildHasAnotherPath() throws Exception {
        ProcessBuilder builder = new ProcessBuilder("sh", "-c", "exit 3");
        builder.environment().put("PATH", "/nowhere");

        assertThat(ChildProcesses.start(builder).waitFor()).isEqualTo(3);
        assertThat(builder.command()).containsExactly("sh", "-c", "exit 3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"no-such-program", "./no-such-program"})
    void aMissingProgramIsNamed(String program) {
        assertThatIOException().isThrownBy(() -> ChildProcesses.start(new ProcessBuilder(program)))
                .withMessageContaining(program);
    }
}

package dev.highlander.server.node;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.app.cli.UserError;
import org.junit.jupiter.api.Test;

class OperatingSystemTest {
    @Test
    void macOsGetsOneLineWithAlternatives() {
        assertThatThrownBy(new OperatingSystem("Mac OS X")::requireProcessRuntime).isInstanceOf(UserError.class)
                .hasMessageContainingAll("only on Linux", "Mac OS X", "--runtime simulated", "controller --kubeconfig")
                .hasMessageNotContaining("\n");
    }

    @Test
    void linuxRunsProcesses() {
        assertThatCode(new OperatingSystem("Linux")::requireProcessRuntime).doesNotThrowAnyException();
    }
}

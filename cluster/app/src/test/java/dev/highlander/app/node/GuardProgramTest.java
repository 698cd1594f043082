package dev.highlander.app.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.node.runtime.process.ProcessRuntime;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GuardProgramTest {
    @Test
    void agentsOfASeparateNodeDoNotDependOnTheNodeThatForwardsServices(@TempDir Path node) throws IOException {
        Path program = ProcessRuntime.programs(node).resolve("highlander-guard");

        GuardProgram.install(node, Optional.of(URI.create("https://127.0.0.1:6443/")));
        assertThat(program).content().contains("KUBERNETES_SERVICE_HOST='127.0.0.1' KUBERNETES_SERVICE_PORT=6443");

        GuardProgram.install(node, Optional.empty());
        assertThat(program).content().doesNotContain("KUBERNETES_SERVICE");
    }
}

package dev.highlander.server.node;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.controlplane.node.runtime.process.ProcessRuntime;
import dev.highlander.guard.internal.NativeGate;
import dev.highlander.testsupport.ChildProcesses;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class GuardProgramTest {
    @BeforeEach
    void requireGate() {
        assumeTrue(NativeGate.isBuilt(), NativeGate.NOT_BUILT);
    }

    @Test
    void agentsOfASeparateNodeDoNotDependOnTheNodeThatForwardsServices(@TempDir Path node) throws IOException {
        Path program = ProcessRuntime.programs(node).resolve("highlander-guard");

        GuardProgram.install(node, Optional.of(URI.create("https://127.0.0.1:6443/")));
        assertThat(program).content().contains("KUBERNETES_SERVICE_HOST='127.0.0.1' KUBERNETES_SERVICE_PORT=6443");

        GuardProgram.install(node, Optional.empty());
        assertThat(program).content().doesNotContain("KUBERNETES_SERVICE");
    }

    @Test
    void theAgentTakesOnlyItsOwnJvmOptions(@TempDir Path node) throws IOException {
        GuardProgram.install(node, Optional.empty());
        ProcessBuilder agent = new ProcessBuilder(ProcessRuntime.programs(node).resolve("highlander-guard").toString(),
                "adopt");
        agent.environment().putAll(Map.of("JAVA_TOOL_OPTIONS", "-XX:+OfTheProgram", "_JAVA_OPTIONS",
                "-XX:+OfTheProgram", "GUARD_JAVA_OPTS", "-XX:+OfTheAgent"));

        assertThat(ChildProcesses.start(agent.redirectErrorStream(true)).getInputStream()).asString(UTF_8)
                .contains("Unrecognized VM option 'OfTheAgent'").doesNotContain("OfTheProgram");
    }
}

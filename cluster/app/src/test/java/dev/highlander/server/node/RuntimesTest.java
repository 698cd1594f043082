package dev.highlander.server.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.app.cli.UserError;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.Console;
import dev.highlander.controlplane.node.runtime.ContainerRuntime;
import dev.highlander.controlplane.node.runtime.Image;
import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.Limits;
import dev.highlander.controlplane.node.runtime.PodRecord;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.controlplane.node.runtime.Program;
import dev.highlander.controlplane.node.runtime.Rights;
import dev.highlander.controlplane.node.runtime.RunAs;
import dev.highlander.controlplane.node.runtime.Sharing;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RuntimesTest {
    private static final PodUid POD = new PodUid("a-pod");

    @TempDir
    @SuppressWarnings("NullAway.Init") // injected by JUnit
    Path directory;

    private Runtimes runtimes(String dockerHost) {
        return new Runtimes(directory, Map.of("DOCKER_HOST", dockerHost), InstantSource.system());
    }

    @Test
    void withoutAnEngineContainersAreProcesses() throws Exception {
        try (ContainerRuntime runtime = runtimes("unix:///nowhere").open(RuntimeChoice.of(RuntimeKind.AUTO))) {
            assertThat(runtime.version()).startsWith("process://");
            assertThat(runtime.refusesImages()).isTrue();
        }
        assertThatThrownBy(() -> runtimes("unix:///nowhere").open(RuntimeChoice.of(RuntimeKind.DOCKER)))
                .isInstanceOf(UserError.class)
                .hasMessageContaining("no Docker engine");
    }

    @Test
    void onlyTheFlagOfThisStartIgnoresImages() throws Exception {
        try (ContainerRuntime runtime = runtimes("").open(RuntimeChoice.of(RuntimeKind.PROCESS))) {
            assertThat(runtime.refusesImages()).isFalse();
            runtime.open(new PodRecord(POD, "default", "web", 0, Duration.ZERO, Instant.EPOCH));
        }
        for (RuntimeKind kind : List.of(RuntimeKind.AUTO, RuntimeKind.HOST)) {
            try (ContainerRuntime runtime = runtimes("").open(RuntimeChoice.of(kind))) {
                assertThat(runtime.refusesImages()).isTrue();
                assertThat(runtime.list()).as("the pod is adopted").hasSize(1);
            }
            assertThat(directory.resolve("runtime")).hasContent("process");
        }
    }

    /** A power cut leaves a file empty that has been truncated and not synced. */
    @Test
    void aStartDoesNotRewriteTheNameOfItsRuntime() throws Exception {
        runtimes("").open(RuntimeChoice.of(RuntimeKind.SIMULATED)).close();
        Path memory = Files.setLastModifiedTime(directory.resolve("runtime"), FileTime.fromMillis(0));

        runtimes("").open(RuntimeChoice.of(RuntimeKind.AUTO)).close();

        assertThat(Files.getLastModifiedTime(memory).toMillis()).isZero();
    }

    @Test
    void anEmptyNameOfTheRuntimeGetsARemedy() throws Exception {
        Files.createFile(directory.resolve("runtime"));

        assertThatThrownBy(() -> runtimes("").open(RuntimeChoice.of(RuntimeKind.AUTO))).isInstanceOf(UserError.class)
                .hasMessageContaining("write `process`, `docker` or `simulated`");
    }

    @Test
    void switchingRuntimeStopsPodsOfThePreviousOne() throws Exception {
        try (ContainerRuntime runtime = runtimes("").open(RuntimeChoice.of(RuntimeKind.PROCESS))) {
            runtime.open(new PodRecord(POD, "default", "web", 0, Duration.ZERO, Instant.EPOCH));
            runtime.start(new Launch(new Attempt(POD, "main", 0), 0, "web", Map.of(),
                    new Program(Image.named("none"), List.of("sleep", "73219"), List.of(), Map.of(), Optional.empty()),
                    List.of(), RunAs.AGENT, Rights.USUAL, Limits.NONE, Sharing.NOTHING, Console.NONE));
        }
        assertThat(lives()).isTrue();
        try (ContainerRuntime runtime = runtimes("").open(RuntimeChoice.of(RuntimeKind.SIMULATED))) {
            assertThat(runtime.list()).isEmpty();
        }
        assertThat(lives()).isFalse();
        assertThat(Files.readString(directory.resolve("runtime"))).isEqualTo("simulated\n");
    }

    private static boolean lives() {
        return ProcessHandle.allProcesses()
                .anyMatch(process -> process.info().commandLine().orElse("").contains("sleep 73219"));
    }
}

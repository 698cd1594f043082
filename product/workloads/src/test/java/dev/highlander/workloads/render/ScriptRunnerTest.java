package dev.highlander.workloads.render;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.resources.Script;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Scripts under real shells, started and stopped as a kubelet does it. */
@Timeout(120)
@EnabledOnOs(OS.LINUX)
@ParameterizedClass(name = "{0}")
@ValueSource(strings = {"dash", "bash", "busybox"})
@Tag("integration")
class ScriptRunnerTest {
    /** Takes its time to stop, and leaves a file if it was given that time. */
    private static final String PROGRAM = "trap 'sleep 0.3; : >clean; exit 0' TERM; : >started; while :; do sleep 0.05; done";

    @Parameter
    String shell = "";
    @TempDir
    Path folder = Path.of("");

    @BeforeEach
    void install() throws IOException {
        Optional<Path> found = Stream.of("/bin", "/usr/bin").map(bin -> Path.of(bin, shell)).filter(Files::isExecutable)
                .findFirst();
        assumeTrue(found.isPresent(), shell + " is not installed");
        Files.createSymbolicLink(folder.resolve(name()), found.orElseThrow());
        Files.writeString(folder.resolve("program"), PROGRAM);
    }

    @ParameterizedTest
    @ValueSource(strings = {"sh program", "exec sh program", "sh program | cat", "sh program & wait",
        "(cd . && sh program; true)", "while true; do sh program; done"})
    void theProgramGetsTheSignalAndItsTime(String command) throws Exception {
        Process container = start("echo starting", command, ": >went-on");
        await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(10))
                .until(() -> Files.exists(folder.resolve("started")));
        container.toHandle().destroy();

        assertThat(container.waitFor()).as("a script that was stopped has not completed").isEqualTo(143);
        assertThat(folder.resolve("clean")).exists();
        assertThat(folder.resolve("went-on")).doesNotExist();
    }

    @Test
    void theFirstFailureEndsTheScriptWithItsCode() throws Exception {
        assertThat(start("true", "sh -c 'exit 7'", ": >went-on").waitFor()).isEqualTo(7);
        assertThat(folder.resolve("went-on")).doesNotExist();
    }

    @Test
    void theShellsPidStaysAPid() throws Exception {
        assertThat(start("echo $$ '$$' >pid").waitFor()).isZero();
        assertThat(folder.resolve("pid")).content().matches("[0-9]+ \\$\\$\n");
    }

    private String name() {
        return shell.equals("busybox") ? "sh" : shell;
    }

    private Process start(String... commands) throws IOException {
        Script script = new Script(List.of(commands), folder.resolve(name()).toString());
        Container main = new ContainerBuilder().withCommand(script.shell()).build();
        ScriptRunner.applyTo(main, script);
        return new ProcessBuilder(Stream.concat(main.getCommand().stream(), main.getArgs().stream())
                .map(word -> word.replace("$$", "$")).toList())
                .directory(folder.toFile()).redirectErrorStream(true).redirectOutput(folder.resolve("log").toFile())
                .start();
    }
}

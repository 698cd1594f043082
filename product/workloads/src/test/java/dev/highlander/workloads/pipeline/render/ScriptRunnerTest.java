package dev.highlander.workloads.pipeline.render;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.resources.Script;
import dev.highlander.testsupport.ChildProcesses;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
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
import org.junit.jupiter.params.provider.CsvSource;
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
    void theProgramGetsTheStopSignalAndItsGracePeriod(String command) throws Exception {
        Process container = start(Optional.of(false), "echo starting", command, ": >went-on");
        await().atMost(Duration.ofMinutes(1)).pollInterval(Duration.ofMillis(10))
                .until(() -> Files.exists(folder.resolve("started")));
        container.toHandle().destroy();

        assertThat(container.waitFor()).as("a script that was stopped has not completed").isEqualTo(143);
        assertThat(folder.resolve("clean")).exists();
        assertThat(folder.resolve("went-on")).doesNotExist();
    }

    @Test
    void aStopSignalWhileTheScriptStartsReachesTheScript() throws Exception {
        // The runner and the script are both started through this wrapper. It signals the runner just before the script's shell begins.
        Path wrapper = folder.resolve(name());
        Files.move(wrapper, Files.createDirectory(folder.resolve("real")).resolve(name()));
        Files.writeString(wrapper, """
                #!/bin/sh
                case $2 in
                  hl_read*) echo $$ >runner ;;
                  *'sleep 0.05'*) echo $$ >script; kill -TERM "$(cat runner)" && sleep 0.2 ;;
                esac
                exec real/%s "$@"
                """.formatted(name()));
        Files.setPosixFilePermissions(wrapper, PosixFilePermissions.fromString("rwx------"));

        int code = start("while :; do sleep 0.05; done").waitFor();

        Optional<ProcessHandle> survivor = ProcessHandle
                .of(Long.parseLong(Files.readString(folder.resolve("script")).strip()));
        survivor.ifPresent(ProcessHandle::destroyForcibly);
        assertThat(survivor).isEmpty();
        assertThat(code).isEqualTo(143);
    }

    @Test
    void theFirstFailureEndsTheScriptWithItsCode() throws Exception {
        assertThat(start("true", "sh -c 'exit 7'", ": >went-on").waitFor()).isEqualTo(7);
        assertThat(folder.resolve("went-on")).doesNotExist();
    }

    @Test
    void aDoubleDollarStillExpandsToTheShellsPid() throws Exception {
        assertThat(start("echo $$ '$$' >pid").waitFor()).isZero();
        assertThat(folder.resolve("pid")).content().matches("[0-9]+ \\$\\$\n");
    }

    @ParameterizedTest
    @CsvSource({"INT, true", "QUIT, true", "INT, false", "QUIT, false"})
    void aProgramCanCatchTheStopSignalOfItsImage(String signal, boolean gnuEnv) throws Exception {
        // Every image with dash has GNU env.
        if (!gnuEnv && !shell.equals("dash")) {
            Files.createSymbolicLink(folder.resolve("env"), Path.of("/bin/false"));
        }
        Files.writeString(folder.resolve("program"), PROGRAM.replace("TERM", signal));
        Process container = start("echo starting", "/bin/sh program", ": >went-on");
        await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(folder.resolve("started")));

        assertThat(ChildProcesses.start(new ProcessBuilder("sh", "-c", "kill -" + signal + " " + container.pid()))
                .waitFor())
                .isZero();

        assertThat(container.waitFor()).isEqualTo(143);
        assertThat(folder.resolve("clean")).exists();
        assertThat(folder.resolve("went-on")).doesNotExist();
        assertThat(folder.resolve("log")).content().startsWith("starting\n");
    }

    @ParameterizedTest
    @ValueSource(strings = {"(exit 7) && true", "(exit 7) && true # comment", "(exit 7)\ntrue", "(exit 7) | cat",
        "x=\"$( (exit 7) | cat)\""})
    void aStrictScriptEndsAtTheEntryThatFails(String entry) throws Exception {
        boolean refused = entry.contains("|") && start("set -o pipefail").waitFor() != 0;

        assertThat(start(Optional.of(true), ": >began", entry, ": >went-on").waitFor()).isEqualTo(refused ? 2 : 7);

        assertThat(folder.resolve("went-on")).doesNotExist();
        assertThat(Files.exists(folder.resolve("began"))).isEqualTo(!refused);
        assertThat(Files.readString(folder.resolve("log")).contains("set script.shell to /bin/bash"))
                .isEqualTo(refused);
    }

    /** A slash between spaces separates entries. */
    @ParameterizedTest
    @ValueSource(strings = {"(exit 7) && true # comment", "for i in 1 2; do / (exit 7) && true / done",
        "(exit 7) && cat <<END / text / END", "(exit 7) && / true", "if true; then (exit 7) && true; fi"})
    void aFailureBeforeAndEndsTheScript(String entries) throws Exception {
        assertThat(start((entries + " / : >went-on").split(" / ", -1)).waitFor()).isEqualTo(7);
        assertThat(start((entries.replace("exit 7", "exit 0") + " / exit 3").split(" / ", -1)).waitFor()).isEqualTo(3);
        assertThat(folder.resolve("went-on")).doesNotExist();
    }

    @Test
    void theEntriesOfAStrictScriptShareOneShell() throws Exception {
        assertThat(start(Optional.of(true), "# only a comment", "x='a|b'", "true &", "wait $!", "false || true",
                "case c in b|c) y=100%;; esac", "cat >out <<END\n$x | $y\nEND").waitFor()).isZero();
        assertThat(folder.resolve("out")).hasContent("a|b | 100%");
    }

    @Test
    void withoutStrictAFailedTestBeforeAndDoesNotEndTheScript() throws Exception {
        assertThat(start("[ -f absent ] && rm absent", "true").waitFor()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aFailureBeforeAPipeEndsTheScriptUnderBashIfShHasNoPipefail(boolean nodeSignalsAll) throws Exception {
        if (!name().equals("sh")) {
            Files.createSymbolicLink(folder.resolve("sh"), folder.resolve(name()));
        }
        List<String> commands = List.of("(exit 7) | cat", ": >went-on");

        assertThat(start(new Script(commands, "sh", Optional.empty()), nodeSignalsAll).waitFor()).isEqualTo(7);
        assertThat(folder.resolve("went-on")).doesNotExist();
        assertThat(start(new Script(commands, "sh", Optional.of(false)), nodeSignalsAll).waitFor()).isZero();
    }

    private String name() {
        return shell.equals("busybox") ? "sh" : shell;
    }

    private Process start(String... commands) throws IOException {
        return start(Optional.empty(), commands);
    }

    private Process start(Optional<Boolean> strict, String... commands) throws IOException {
        return start(new Script(List.of(commands), folder.resolve(name()).toString(), strict), false);
    }

    private Process start(Script script, boolean nodeSignalsAll) throws IOException {
        Container main = new ContainerBuilder().withCommand(script.shell()).build();
        ScriptRunner.applyTo(main, script, nodeSignalsAll);
        // The JVM blocks SIGQUIT, and the build may have been started in the background.
        List<String> runtime = List.of("env", "--default-signal=INT,QUIT",
                "PATH=" + folder + ":" + System.getenv("PATH"));
        return ChildProcesses
                .start(new ProcessBuilder(Stream.of(runtime, main.getCommand(), main.getArgs()).flatMap(List::stream)
                        .map(word -> word.replace("$$", "$")).toList())
                        .directory(folder.toFile()).redirectErrorStream(true)
                        .redirectOutput(folder.resolve("log").toFile()));
    }
}

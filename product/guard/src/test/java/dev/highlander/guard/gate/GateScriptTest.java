package dev.highlander.guard.gate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.guard.gate.GateStatus.State;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The real scripts, run by the copy of Bash that a pod gets. The test is the agent. */
@Timeout(120)
@EnabledOnOs(OS.LINUX)
class GateScriptTest {
    private static final long HOUR = 360_000;
    /** Ignores SIGTERM, and leaves a child that has a session and an environment of its own. */
    private static final String STUBBORN = "trap '' TERM; (env -i setsid sh -c 'echo $$ >next; mv next orphan; exec sleep 1000' &); while :; do sleep 1; done";

    private final Path folder;
    private final GateTools tools;
    private final GateFiles files;
    private Optional<Process> gate = Optional.empty();

    GateScriptTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.tools = new GateTools(folder);
        this.files = new GateFiles(folder.resolve("grant"), folder.resolve("status"));
        tools.installScripts();
        tools.installBash();
        tools.installSubreaper();
    }

    @AfterEach
    void stop() {
        gate.ifPresent(process -> Stream.concat(process.descendants().toList().stream(), Stream.of(process.toHandle()))
                .forEach(ProcessHandle::destroyForcibly));
    }

    @Test
    void theProgramSeesItsEpochItsInputAndDefaultSignalsAndItsExitCodeIsPassedOn() throws Exception {
        Process process = start(
                "read -r word; echo \"$HIGHLANDER_EPOCH $word $(grep SigIgn /proc/self/status)\" >seen; exit 7");
        process.getOutputStream().write("hello\n".getBytes(StandardCharsets.UTF_8));
        process.getOutputStream().flush();
        grant(status(State.WAITING), 42, HOUR);

        assertThat(process.waitFor()).isEqualTo(7);
        String ignoredWithoutGate = new String(
                new ProcessBuilder("grep", "SigIgn", "/proc/self/status").start().getInputStream().readAllBytes(),
                StandardCharsets.UTF_8);
        // The last digit has SIGINT and SIGQUIT, which a shell would have its background jobs ignore.
        assertThat(folder.resolve("seen")).content().startsWith("42 hello SigIgn:")
                .endsWith(ignoredWithoutGate.substring(ignoredWithoutGate.length() - 2));
        assertThat(status(State.DONE).epoch()).isEqualTo(42);
    }

    @Test
    void atTheDeadlineEveryProcessIsGoneBeforeTheGateConfirmsIt() throws Exception {
        Process process = start(STUBBORN);
        GateStatus waiting = status(State.WAITING);
        long deadline = holdUntil(waiting, () -> Files.exists(folder.resolve("orphan")));

        assertThat(process.waitFor()).isEqualTo(Gate.LEASE_LOST);
        assertThat(status(State.DONE).clock()).isGreaterThanOrEqualTo(deadline);
        assertThat(ProcessHandle.of(Long.parseLong(Files.readString(folder.resolve("orphan")).strip()))).isEmpty();
    }

    @Test
    void aGrantForAnotherGateOrInThePastStartsNothing() throws Exception {
        Process process = start(": >started");
        GateStatus waiting = status(State.WAITING);
        for (Grant grant : List.of(new Grant("00000000-0000-0000-0000-000000000000", 1, waiting.clock() + HOUR, false),
                new Grant(waiting.id(), 1, waiting.clock(), false))) {
            files.grant(grant);
            long given = status(State.WAITING).clock();
            assertThat(status(later -> later.clock() > given + 30).state()).isEqualTo(State.WAITING);
        }
        process.toHandle().destroy();
        assertThat(process.waitFor()).isEqualTo(143);
        assertThat(folder.resolve("started")).doesNotExist();
    }

    @Test
    void aDeadlineThatPassedWhileTheGateWasFrozenIsNotRevived() throws Exception {
        Process process = start(STUBBORN);
        GateStatus waiting = status(State.WAITING);
        long deadline = holdUntil(waiting, () -> Files.exists(folder.resolve("orphan")));
        signal(process, "STOP");
        eventually().until(() -> Double.parseDouble(Files.readString(Path.of("/proc/uptime")).split(" ", -1)[0])
                * 100 > deadline + 1);
        grant(waiting, 1, HOUR);
        signal(process, "CONT");
        assertThat(process.waitFor()).isEqualTo(Gate.LEASE_LOST);
    }

    @Test
    void itDoesNotGoOnUnderAnotherEpochAndAnExitWithZeroIsThenNoCompletion() throws Exception {
        Process process = start("trap 'exit 0' TERM; : >started; while :; do sleep 0.05; done");
        GateStatus waiting = status(State.WAITING);
        grant(waiting, 1, HOUR);
        eventually().until(() -> Files.exists(folder.resolve("started")));
        grant(waiting, 2, HOUR);
        assertThat(process.waitFor()).isEqualTo(Gate.LEASE_LOST);
        assertThat(status(State.DONE).epoch()).isEqualTo(1);
    }

    @Test
    void aGracefulShutdownTakesAsLongAsItNeeds() throws Exception {
        Process process = start(
                "trap 'until [ -e finish ]; do sleep 0.05; done; exit 0' TERM; : >started; while :; do sleep 0.05; done");
        grant(status(State.WAITING), 1, HOUR);
        eventually().until(() -> Files.exists(folder.resolve("started")));
        process.toHandle().destroy();
        long told = status(State.STOPPING).clock();
        assertThat(status(later -> later.clock() > told + 50).state()).isEqualTo(State.STOPPING);
        Files.createFile(folder.resolve("finish"));
        assertThat(process.waitFor()).isZero();
        status(State.DONE);
    }

    @Test
    void probesAndHooksWaitForTheProgram() throws Exception {
        start("exec sleep 1000");
        GateStatus waiting = status(State.WAITING);
        assertThat(probe("startup", "exec", "touch", "probed").waitFor()).isOne();
        assertThat(probe("standby", "exec", "false").waitFor()).isZero();
        assertThat(probe("post-start", "exec", "touch", "hooked").waitFor()).isZero();
        assertThat(folder).isDirectoryNotContaining("glob:**/{probed,hooked}");

        grant(waiting, 1, HOUR);
        status(State.RUNNING);
        eventually().until(() -> Files.exists(folder.resolve("hooked")));
        assertThat(probe("startup").waitFor()).isZero();
        assertThat(probe("standby", "exec", "false").waitFor()).isOne();
        try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            for (int code : List.of(204, 503)) {
                Process probe = probe("standby", "http", "127.0.0.1", Integer.toString(server.getLocalPort()), "/ready",
                        "X-A: b");
                try (Socket socket = server.accept()) {
                    socket.getOutputStream()
                            .write(("HTTP/1.1 " + code + " X\r\n\r\n").getBytes(StandardCharsets.UTF_8));
                    socket.shutdownOutput();
                    assertThat(socket.getInputStream()).asString(StandardCharsets.UTF_8)
                            .startsWith("GET /ready HTTP/1.1\r\n").contains("X-A: b\r\n");
                }
                assertThat(probe.waitFor()).isEqualTo(code == 204 ? 0 : 1);
            }
        }
    }

    /** Renews for three seconds at a time until a condition holds. Returns the last deadline. */
    private long holdUntil(GateStatus waiting, BooleanSupplier condition) {
        long[] deadline = {0};
        eventually().until(() -> {
            deadline[0] = status(_ -> true).clock() + 300;
            files.grant(new Grant(waiting.id(), 1, deadline[0], false));
            return condition.getAsBoolean();
        });
        return deadline[0];
    }

    private Process start(String script) throws IOException {
        Process process = run(Stream.of(tools.gate(), files.arguments(Duration.ofSeconds(3), Duration.ZERO),
                List.of("sh", "-c", script)));
        gate = Optional.of(process);
        return process;
    }

    private Process probe(String kind, String... action) throws IOException {
        return run(
                Stream.of(tools.probe(), List.of(files.statusFile().toString(), kind, "0", "0", "0"), List.of(action)));
    }

    private Process run(Stream<List<String>> words) throws IOException {
        return new ProcessBuilder(words.flatMap(List::stream).toList()).directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile())).start();
    }

    private void grant(GateStatus to, long epoch, long hundredths) throws IOException {
        files.grant(new Grant(to.id(), epoch, to.clock() + hundredths, false));
    }

    private GateStatus status(State state) {
        return status(status -> status.state() == state);
    }

    private GateStatus status(Predicate<GateStatus> condition) {
        return eventually().until(files::status, status -> status.filter(condition).isPresent()).orElseThrow();
    }

    private static void signal(Process process, String name) throws Exception {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + name + " " + process.pid()).start().waitFor()).isZero();
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(1)).pollInSameThread().pollInterval(Duration.ofMillis(10));
    }
}

package dev.highlander.app.guard;

import static dev.highlander.testsupport.Waits.awaitLong;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.app.Main;
import dev.highlander.guard.internal.NativeGate;
import dev.highlander.ownership.HolderId;
import dev.highlander.ownership.Lease;
import dev.highlander.ownership.LeaseAnswer;
import dev.highlander.ownership.LeaseName;
import dev.highlander.ownership.LeaseRequest;
import dev.highlander.ownership.redis.RedisLeaseStore;
import dev.highlander.ownership.redis.RedisLeaseStoreConfig;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testsupport.ChildProcesses;
import dev.highlander.testsupport.Ports;
import dev.highlander.testsupport.Tools;
import dev.highlander.testsupport.server.RedisServer;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code highlander lock} as a user starts it: from a shell, through the launcher, on Redis. */
@Tag("integration")
class LockTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String STORE_ERROR = ": cannot reach the lease: ";
    /** Notes each signal, and ends when the file {@code stop} appears. */
    private static final String WITNESS = """
            trap 'echo INT >>signals' INT
            trap 'echo TERM >>signals' TERM
            trap 'echo USR2 >>signals' USR2
            echo $$ >pid.next; mv pid.next pid
            until [ -e stop ]; do sleep 0.05 & wait; done
            """;

    private static Path bin;
    private static RedisServer redis;
    private static String address;
    private static SystemTime time;
    private static RedisLeaseStore store;

    private final String name = "Test_" + UUID.randomUUID();
    private final List<Process> started = new ArrayList<>();

    @TempDir
    Path work;

    @BeforeAll
    static void startRedis(@TempDir Path home) throws IOException {
        assumeTrue(NativeGate.isBuilt(), NativeGate.NOT_BUILT);
        bin = LockInstallation.install(home);
        redis = RedisServer.start(home);
        address = "127.0.0.1:" + redis.port();
        time = new SystemTime("lock-test");
        store = RedisLeaseStore.open(
                RedisLeaseStoreConfig.ofHighlander(address, "", 0).commandTimeout(Duration.ofMinutes(1)).build(),
                time);
    }

    @AfterAll
    static void stopRedis() {
        if (store != null) {
            store.close();
            time.close();
            redis.close();
        }
    }

    @BeforeEach
    void createTheName() throws IOException {
        assertThat(inProcess(name, "--init", "--redis-addr", address)).contains("created");
        Files.writeString(work.resolve("witness"), WITNESS);
    }

    @AfterEach
    void killWhatIsLeft() {
        started.stream().flatMap(process -> Stream.concat(process.descendants(), Stream.of(process.toHandle())))
                .toList().forEach(ProcessHandle::destroyForcibly);
    }

    @Test
    void theCommandGetsTheCallersDescriptorsEnvironmentAndBytes() throws Exception {
        Files.writeString(work.resolve("show"), """
                cat /proc/$$/environ | tr '\\0' '\\n' | grep -v '^HIGHLANDER_EPOCH=\\|^_=' | sort
                ls /proc/$$/fd; grep '^SigIgn' /proc/$$/status
                cat - "$1" /dev/fd/3; echo "$2" "$3"; exit 7
                """);
        Process shell = shell(
                """
                        run() {
                          echo input | env -i PATH="$PATH" a.b=1 home=mine JAVA_TOOL_OPTIONS='-XX:+UseG1GC -javaagent:/none' nohup \\
                            "$@" sh show <(echo substituted) $'\\xff\\xc3\\xa9' @show 3<witness
                          echo "exit $?"
                        }
                        run >plain
                        run $LOCK -- >locked
                        """);
        assertThat(exitCode(shell)).isZero();
        assertThat(read("locked")).isEqualTo(read("plain")).contains("a.b=1", "substituted", "\377", "exit 7");
        assertThat(logWithoutStoreErrors()).as("no wait after --init").isEmpty();
        assertThat(lease().isFree()).isTrue();
    }

    /** The gate's deadline is still far off, as after a pause of its machine. */
    @Test
    void aCommandWhoseLeaseHasAnotherHolderIsKilledWithoutAStopSignal() throws Exception {
        Process lock = shell("exec $LOCK -- sh witness");
        ProcessHandle command = command();
        Lease held = lease();
        LeaseName stored = new LockName(name).inStore("default");
        assertThat(store.submit(List.of(
                new LeaseRequest.Release(stored, requireNonNull(held.holder()), held.epoch(), null, Duration.ZERO),
                new LeaseRequest.Acquire(stored, HolderId.of("successor", "token"), TIMEOUT)))
                .toCompletableFuture().join().getLast()).isInstanceOf(LeaseAnswer.Granted.class);

        assertThat(exitCode(lock)).isEqualTo(213);
        assertThat(command.isAlive()).isFalse();
        assertThat(read("signals")).isEmpty();
        assertThat(read("log")).contains("killed at once");
    }

    @Test
    void theLeaseIsRenewedThroughCtrlZAndCtrlCArrivesOnce() throws Exception {
        Tools.require("script");
        Process terminal = shell("exec script -qec 'env --default-signal bash --norc -i' /dev/null");
        type(terminal, "$LOCK -- sh witness\n");
        ProcessHandle command = command();

        type(terminal, "\032");
        awaitLong().until(() -> read("log").contains("Stopped"));
        awaitRenewal();

        type(terminal, "fg; exit\n");
        awaitLong().until(() -> !Files.readString(Path.of("/proc/" + command.pid() + "/stat")).contains(") T"));
        type(terminal, "\003");
        awaitLong().until(() -> read("signals").contains("INT"));
        awaitRenewal();
        Files.createFile(work.resolve("stop"));

        assertThat(exitCode(terminal)).isZero();
        assertThat(read("signals")).isEqualTo("INT\n");
        assertThat(lease().isFree()).isTrue();
    }

    @Test
    void aSignalToTheProcessOrToItsGroupArrivesOnce() throws Exception {
        Process lock = shell("exec $LOCK -- sh witness");
        ProcessHandle _ = command();

        assertThat(exitCode(shell("kill -TERM -- -" + lock.pid()))).isZero();
        awaitLong().until(() -> read("signals").contains("TERM"));
        assertThat(exitCode(shell("kill -USR2 " + lock.pid()))).isZero();
        awaitLong().until(() -> read("signals").contains("USR2"));
        Files.createFile(work.resolve("stop"));

        assertThat(exitCode(lock)).isZero();
        assertThat(read("signals")).isEqualTo("TERM\nUSR2\n");
    }

    @Test
    void aKilledJvmIsReplacedAndAKilledSupervisorEndsTheCommand() throws Exception {
        Process lock = shell("exec $LOCK --no-wait -- sh witness");
        ProcessHandle command = command();

        ProcessHandle jvm = lock.children().filter(child -> child.info().command().orElse("").endsWith("/java"))
                .findFirst().orElseThrow();
        jvm.destroyForcibly();
        awaitLong().until(() -> !jvm.isAlive());
        awaitRenewal();
        assertThat(command.isAlive()).isTrue();

        lock.destroyForcibly();
        awaitLong().until(() -> lease().isFree());
        assertThat(command.isAlive()).isFalse();
    }

    @Test
    void aKilledGateLeavesNoProcess() throws Exception {
        Process lock = shell("exec $LOCK -- sh -c 'setsid sh witness & wait'");
        ProcessHandle daemon = command();

        daemon.parent().flatMap(ProcessHandle::parent).orElseThrow().destroyForcibly();

        assertThat(exitCode(lock)).isEqualTo(137);
        assertThat(daemon.isAlive()).isFalse();
        assertThat(lease().isFree()).isTrue();
        assertThat(read("log")).contains("the gate was killed");
    }

    @Test
    void leftoversAreWaitedForAndKillingThemIsAFailure() throws Exception {
        assertThat(exitCode(shell("$LOCK --quiet -- bash -c 'echo whole > >(sleep 1.5; cat >output)'"))).isZero();
        assertThat(read("output")).isEqualTo("whole\n");
        assertThat(logWithoutStoreErrors()).isEmpty();

        assertThat(exitCode(shell("$LOCK --quiet --linger 100ms -- sh -c 'sleep 900 &'"))).isEqualTo(214);
        assertThat(read("log")).contains("killed processes that outlived the command");
    }

    @Test
    void aHeldLeaseAndAFailingStoreHaveDifferentCodes() throws Exception {
        Process first = shell("exec $LOCK --id first -- sh witness");
        ProcessHandle _ = command();
        Lease held = lease();

        assertThat(inProcess(name, "--init", "--redis-addr", address)).contains("exists already");
        assertThat(lease().holder()).isEqualTo(held.holder());
        assertThat(exitCode(shell("$LOCK --no-wait -- touch ran"))).as(read("log"))
                .isEqualTo(75);
        assertThat(exitCode(shell("highlander lock job --redis-addr 127.0.0.1:" + Ports.next()
                + " --no-wait --store-error-exit-code 42 -- touch ran"))).isEqualTo(42);
        assertThat(work.resolve("ran")).doesNotExist();
        assertThat(read("log")).contains("held by first", "cannot reach the lease");

        Files.createFile(work.resolve("stop"));
        assertThat(exitCode(first)).isZero();
    }

    @ParameterizedTest
    @Tag("long")
    @ValueSource(strings = {"--redis-addr 127.0.0.1:PORT",
        "--storage-type db --database-url postgres://user@127.0.0.1:PORT/db"})
    void aSilentStoreIsReportedWithoutConnectionWarnings(String storeOptions) throws Exception {
        try (ServerSocket silent = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            String options = storeOptions.replace("PORT", Integer.toString(silent.getLocalPort()));
            assertThat(exitCode(shell("highlander lock job --no-wait " + options + " -- true"))).isEqualTo(69);
        }
        assertThat(read("log")).contains(STORE_ERROR);
        assertThat(logWithoutStoreErrors()).isEmpty();
    }

    @Test
    void aStoreWarnsOnceItsRetriesFailToo() throws Exception {
        Process _ = shell(
                "exec highlander lock job --redis-addr 127.0.0.1:" + Ports.next() + " -- true");

        awaitLong().untilAsserted(() -> assertThat(read("log")).contains("event=not-connected"));
    }

    @Test
    void theTrainingRunsItsCommandWithoutTheConfiguredStore() throws Exception {
        assertThat(exitCode(shell("HIGHLANDER_REDIS_URI=redis://127.0.0.1:" + Ports.next()
                + " highlander lock training --train --timeout 1m -- touch ran"))).isZero();
        assertThat(work.resolve("ran")).exists();
    }

    @Test
    void theControllersOptionsAreAcceptedButNotListed() {
        assertThat(inProcess("--help")).contains("--redis-addr", "--quiet").doesNotContain("--console", "--prune",
                "--raft-bind", "controller");
        assertThat(inProcess(name, "--init", "--redis-addr", address, "--port", "1", "--prune=false"))
                .contains("exists already");
        assertThat(inProcess(name, "--init", "--", "true")).contains("--init takes no COMMAND");
    }

    private Process shell(String script) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", script).directory(work.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(work.resolve("log").toFile()));
        builder.environment().keySet().removeIf(variable -> variable.startsWith("HIGHLANDER_"));
        builder.environment().put("PATH", bin + ":" + System.getenv("PATH"));
        builder.environment().put("HOME", work.toString());
        // Long enough for a JVM to restart on a busy machine.
        builder.environment().put("LOCK", "highlander lock " + name + " --lease-duration 30s --redis-addr " + address);
        started.add(ChildProcesses.start(builder));
        return started.getLast();
    }

    private static String inProcess(String... arguments) {
        StringWriter output = new StringWriter();
        int _ = Main.commandLine().setOut(new PrintWriter(output, true)).setErr(new PrintWriter(output, true))
                .execute(Stream.concat(Stream.of("lock"), Stream.of(arguments)).toArray(String[]::new));
        return output.toString();
    }

    private int exitCode(Process process) throws IOException, InterruptedException {
        assertThat(process.waitFor(TIMEOUT)).as(read("log")).isTrue();
        return process.exitValue();
    }

    /** Waits until the witness runs. */
    private ProcessHandle command() throws IOException {
        awaitLong().untilAsserted(() -> assertThat(work.resolve("pid")).as(read("log")).exists());
        return ProcessHandle.of(Long.parseLong(read("pid").strip())).orElseThrow();
    }

    private void awaitRenewal() {
        Lease[] last = {lease()};
        awaitLong().until(() -> {
            Lease before = last[0];
            last[0] = lease();
            assertThat(last[0].holder()).isNotNull().isEqualTo(before.holder());
            return last[0].remaining().compareTo(before.remaining()) > 0;
        });
    }

    private Lease lease() {
        return ((LeaseAnswer.State) store.submit(List.of(new LeaseRequest.Read(new LockName(name).inStore("default"))))
                .toCompletableFuture().join().getFirst()).lease();
    }

    /** On a busy machine any request can exceed its timeout of one second, which {@code lock} reports before it retries. */
    private List<String> logWithoutStoreErrors() throws IOException {
        return read("log").lines().filter(line -> !line.contains(STORE_ERROR)).toList();
    }

    private String read(String file) throws IOException {
        return Files.exists(work.resolve(file)) ? Files.readString(work.resolve(file), ISO_8859_1) : "";
    }

    private static void type(Process terminal, String keys) throws IOException {
        terminal.getOutputStream().write(keys.getBytes(ISO_8859_1));
        terminal.getOutputStream().flush();
    }
}

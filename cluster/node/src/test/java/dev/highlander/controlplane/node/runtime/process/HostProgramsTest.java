package dev.highlander.controlplane.node.runtime.process;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.controlplane.node.logs.LogOptions;
import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.Execution;
import dev.highlander.controlplane.node.runtime.GateOptions;
import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.Limits;
import dev.highlander.controlplane.node.runtime.PodRecord;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.controlplane.node.runtime.RunAs;
import dev.highlander.controlplane.node.runtime.StartRefused;
import dev.highlander.guard.internal.NativeGate;
import dev.highlander.host.HostProgram;
import dev.highlander.host.HostProgram.Mode;
import dev.highlander.host.HostSignal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Host programs as real processes. Each script starts in a directory of the test, and writes the PIDs of its children there. */
@Tag("integration")
class HostProgramsTest {
    private static final String BACKGROUND = "sleep 300 >/dev/null 2>&1 & echo $! >background.pid; ";
    private static final String DAEMON = "setsid -f sh -c 'echo $$ >daemon.pid; exec sleep 300' >/dev/null 2>&1; until [ -s daemon.pid ]; do sleep 0.01; done; ";
    private static final String WORKER = "sh -c 'trap \"echo TERM >>steps; exit 0\" TERM; echo $$ >worker.pid; while :; do sleep 0.05 & wait; done'";

    private final Machine machine = Machines.detected();
    private final PodUid pod = new PodUid(UUID.randomUUID().toString());
    private final Path directory;
    private Attempt attempt = new Attempt(pod, "main", 0);
    private ProcessRuntime runtime;

    HostProgramsTest(@TempDir Path directory) throws Exception {
        this.directory = Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString("rwxr-xr-x"));
        InstalledGate.in(directory.resolve("node"));
        this.runtime = ProcessRuntime.open(directory.resolve("node"), InstantSource.system(), machine);
        runtime.open(new PodRecord(pod, "default", "job", 0, Duration.ofMinutes(5), Instant.now()));
    }

    @BeforeAll
    static void requireGate() {
        assumeTrue(NativeGate.isBuilt(), NativeGate.NOT_BUILT);
    }

    @AfterEach
    void endEverything() throws Exception {
        runtime.remove(pod);
        runtime.close();
        for (String name : List.of("background", "daemon")) {
            if (Files.exists(directory.resolve(name + ".pid"))) {
                kill(name);
            }
        }
    }

    @Test
    void aProgramSharesTheMachinesNamespacesAndKeepsTheOrderOfItsOutput() throws Exception {
        StringBuilder expected = new StringBuilder();
        for (String namespace : List.of("pid", "mnt", "user")) {
            expected.append(Files.readSymbolicLink(Path.of("/proc/self/ns", namespace))).append('\n');
        }
        assertThat(output(script(Mode.EXCLUSIVE_RUN,
                "cd /proc/self/ns; readlink pid >/dev/stderr; readlink mnt; readlink user >&2")))
                .isEqualTo(expected.toString());
    }

    @Test
    void nothingOutlivesAProcessOrARunWithLimits() throws Exception {
        for (Mode mode : List.of(Mode.PROCESS, Mode.CONCURRENT_RUN)) {
            Files.deleteIfExists(directory.resolve("daemon.pid"));
            assertThat(output(
                    script(mode, BACKGROUND + DAEMON).limits(mode.isRun() ? new Limits(64 << 20, 0, 0) : Limits.NONE)))
                    .isEmpty();
            assertThat(List.of("background", "daemon")).noneMatch(this::isAlive);
        }
    }

    @Test
    void underAllowABackgroundProcessStaysAndMayGoOnWriting() throws Exception {
        assertThat(output(script(Mode.CONCURRENT_RUN,
                "(until [ -e go ]; do sleep 0.05; done; seq 200000 && touch done) & echo $! >background.pid; echo started")))
                .isEqualTo("started\n");
        runtime.remove(pod);
        Files.createFile(directory.resolve("go"));
        await().until(() -> Files.exists(directory.resolve("done")));
    }

    @Test
    void underForbidARunLastsUntilItsSessionIsEmptyAlsoAfterARestartOfTheAgent() throws Exception {
        runtime.start(script(Mode.EXCLUSIVE_RUN, BACKGROUND + DAEMON + "exit 3").build());
        await().until(() -> runtime.remainingProcesses(pod).equals(List.of(pid("background"))));

        runtime.close();
        runtime = ProcessRuntime.open(directory.resolve("node"), InstantSource.system(), machine);
        assertThat(state()).isInstanceOf(ContainerState.Running.class);
        await().until(() -> runtime.remainingProcesses(pod).equals(List.of(pid("background"))));

        kill("background");
        assertThat(exit().exitCode()).isEqualTo(3);
        assertThat(isAlive("daemon")).isTrue();
    }

    @Test
    void aStopEndsTheSessionAndLiveDescendantsButNoDaemon() throws Exception {
        runtime.start(script(Mode.CONCURRENT_RUN,
                BACKGROUND + DAEMON
                        + "setsid -w sh -c 'trap \"\" TERM; echo $$ >stubborn.pid; exec sleep 300'; touch next")
                .build());
        long stubborn = pid("stubborn");

        runtime.terminate(attempt);
        await().until(() -> runtime.remainingProcesses(pod).equals(List.of(stubborn)));
        runtime.kill(attempt);

        assertThat(exit().exitCode()).isEqualTo(143);
        assertThat(List.of("background", "stubborn", "daemon")).filteredOn(this::isAlive).containsExactly("daemon");
        assertThat(directory.resolve("next")).doesNotExist();
    }

    @ParameterizedTest
    @EnumSource(names = {"PROCESS", "CONCURRENT_RUN"})
    void aProgramDoesNotOutliveItsSupervisor(Mode mode) throws Exception {
        runtime.start(script(mode, BACKGROUND + "echo $PPID >supervisor.pid; wait").build());
        kill("supervisor");
        assertThat(exit().message()).isEqualTo("its supervisor was killed");
        assertThat(isAlive("background")).isFalse();
    }

    @Test
    void childOfStoppedProcessGetsOneSignalAndGraceAcrossAgentRestart() throws Exception {
        runtime.start(script(Mode.PROCESS, "sh -c 'trap \"echo TERM >>steps\" TERM; echo $$ >worker.pid;"
                + " until [ -e go ]; do sleep 0.05; done; echo saved >>steps'; true").build());
        assertThat(isAlive("worker")).isTrue();
        runtime.terminate(attempt);
        await().until(() -> Files.exists(directory.resolve("steps")));

        runtime.close();
        runtime = ProcessRuntime.open(directory.resolve("node"), InstantSource.system(), machine);
        assertThat(state()).isInstanceOf(ContainerState.Running.class);

        Files.createFile(directory.resolve("go"));
        assertThat(exit().exitCode()).isEqualTo(143);
        assertThat(directory.resolve("steps")).hasContent("TERM\nsaved");
    }

    /** The pool is no shell, and outlives the signal until its task has ended. */
    @ParameterizedTest
    @CsvSource({"PROCESS, TERM", "PROCESS, INT", "PROCESS, QUIT", "PROCESS, USR1", "EXCLUSIVE_RUN, QUIT"})
    void aStopSignalDescendsThroughShellsAndEndsAtAPool(Mode mode, HostSignal signal) throws Exception {
        Files.writeString(directory.resolve("pool"),
                """
                        $SIG{$ARGV[0]} = sub { system "echo pool >>steps" };
                        if (!fork) { exec "sh", "-c", "trap 'echo task >>steps; exit' $ARGV[0]; echo \\$\\$ >task.pid; while :; do sleep 0.05; done" }
                        select undef, undef, undef, 0.05 until -e "go";
                        system "echo finished >>steps";
                        """);
        Files.writeString(directory.resolve("start"), "trap : " + signal + "; perl pool " + signal + " | tee; true");
        runtime.start(script(mode, "ulimit -c 0; sh start; true").host(new HostProgram(mode, "", "", signal)).build());
        assertThat(isAlive("task")).isTrue();

        runtime.terminate(attempt);
        await().until(() -> Files.exists(directory.resolve("steps")));
        assertThat(runtime.awaitExit(attempt, Duration.ofMillis(500))).isFalse();
        assertThat(directory.resolve("steps")).hasContent("pool");

        Files.createFile(directory.resolve("go"));
        ContainerState.Exited _ = exit();
        assertThat(directory.resolve("steps")).hasContent("pool\nfinished\ntask");
    }

    @Test
    void aWorkerBehindATrapGetsItsSignalBeforeItIsKilled() throws Exception {
        runtime.start(script(Mode.PROCESS, "trap : TERM; " + WORKER + "; true").build());
        assertThat(isAlive("worker")).isTrue();

        runtime.terminate(attempt, Duration.ofSeconds(6));

        assertThat(exit().message()).isEmpty();
        assertThat(directory.resolve("steps")).hasContent("TERM");
    }

    @Test
    void withStopAsGroupTheWholeProcessGroupGetsTheSignalAtOnce() throws Exception {
        runtime.start(script(Mode.PROCESS, "trap : TERM; " + WORKER + "; true")
                .gate(new GateOptions(Duration.ofHours(1), true, false, Optional.empty())).build());
        assertThat(isAlive("worker")).isTrue();

        runtime.terminate(attempt, Duration.ofHours(1));

        assertThat(exit().exitCode()).isZero();
        assertThat(directory.resolve("steps")).hasContent("TERM");
    }

    @Test
    void withStopAsGroupATaskInAGroupOfItsOwnGetsTheSignalOnlyAfterItsParent() throws Exception {
        runtime.start(script(Mode.PROCESS,
                "trap ': >signalled' TERM; setsid " + WORKER + " & until [ -e go ]; do sleep 0.05; done")
                .gate(new GateOptions(Duration.ofHours(1), true, false, Optional.empty())).build());
        assertThat(isAlive("worker")).isTrue();

        runtime.terminate(attempt, Duration.ofHours(1));
        await().until(() -> Files.exists(directory.resolve("signalled")));
        assertThat(runtime.awaitExit(attempt, Duration.ofMillis(500))).isFalse();
        assertThat(directory.resolve("steps")).doesNotExist();

        Files.createFile(directory.resolve("go"));
        ContainerState.Exited _ = exit();
        assertThat(directory.resolve("steps")).hasContent("TERM");
    }

    @Test
    void aPausedProgramIsContinuedForItsStopSignal() throws Exception {
        runtime.start(script(Mode.PROCESS, "exec " + WORKER).build());
        assertThat(Machine.run(List.of("sh", "-c", "kill -STOP " + pid("worker"))).exitCode()).isZero();
        await().until(() -> ProcStat.of(pid("worker")).orElseThrow().state() == 'T');

        runtime.terminate(attempt, Duration.ofHours(1));

        assertThat(exit().exitCode()).isZero();
        assertThat(directory.resolve("steps")).hasContent("TERM");
    }

    @Test
    void theInputEndsAtOnceUnlessItIsKeptOpen() throws Exception {
        String script = "timeout 0.3 cat /dev/stdin; echo $?";
        assertThat(output(script(Mode.PROCESS, script))).isEqualTo("0\n");
        assertThat(output(
                script(Mode.PROCESS, script).gate(new GateOptions(Duration.ofHours(1), false, true, Optional.empty()))))
                .isEqualTo("124\n");
    }

    @Test
    void whatAHookStartsEndsWithTheWorkerAndWhatAProbeStartsEndsWithTheProbe() throws Exception {
        runtime.start(script(Mode.PROCESS, "exec sleep 300").build());
        try (Execution hook = runtime.exec(attempt, List.of("sh", "-c", DAEMON + "exit 3"));
                Execution probe = runtime.probe(attempt, List.of("sh", "-c", BACKGROUND))) {
            assertThat(hook.await(Duration.ofMinutes(1))).hasValue(3);
            assertThat(probe.await(Duration.ofMinutes(1))).hasValue(0);
        }
        await().until(() -> !isAlive("background"));
        assertThat(isAlive("daemon")).isTrue();

        runtime.stop(attempt, Duration.ofMinutes(1));
        assertThat(isAlive("daemon")).isFalse();
    }

    @Test
    void aProbeThatIsGivenUpIsKilled() throws Exception {
        runtime.start(script(Mode.PROCESS, "exec sleep 300").build());
        try (Execution _ = runtime.probe(attempt, List.of("sh", "-c", BACKGROUND + "wait"))) {
            assertThat(isAlive("background")).isTrue();
        }
        await().until(() -> !isAlive("background"));
    }

    @Test
    void aMissingGateIsAFaultOfTheMachineThatCostsNoAttempt() throws Exception {
        Files.delete(ProcessRuntime.gate(directory.resolve("node")));

        assertThat(runtime.hostProgramProblem()).contains("highlander-gate is missing");
        assertThatThrownBy(() -> runtime.start(script(Mode.PROCESS, "true").build())).isInstanceOf(StartRefused.class);
        assertThat(runtime.observe(pod).orElseThrow().containers()).isEmpty();
    }

    @Test
    void onlyAProcessThatExitsWithZeroAndLeavesOthersHasGoneToTheBackground() throws Exception {
        assertThat(run(script(Mode.PROCESS, DAEMON)).message()).isEqualTo(HostProgram.WENT_TO_BACKGROUND);
        assertThat(run(script(Mode.PROCESS, "true")).message()).isEmpty();
        assertThat(run(script(Mode.PROCESS, BACKGROUND + "exit 1")).message()).isEmpty();
    }

    @Test
    void aHookInProgressIsNoDaemon() throws Exception {
        runtime.start(script(Mode.PROCESS, "until [ -e hooked ]; do sleep 0.05; done").build());

        try (Execution _ = runtime.exec(attempt, List.of("sh", "-c", ": >hooked; sleep 300; true"))) {
            assertThat(exit().message()).isEmpty();
        }
    }

    @Test
    void aProgramThatHasLostItsLockGetsNoGracePeriod() throws Exception {
        runtime.start(script(Mode.PROCESS, "trap '' TERM; echo $$ >worker.pid; exec sleep 300").build());
        assertThat(isAlive("worker")).isTrue();

        runtime.killForLostLock(attempt);

        assertThat(exit().exitCode()).isEqualTo(213);
        assertThat(isAlive("worker")).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void anExitWithZeroTellsWhetherTheProgramWasStopped(boolean stopped) throws Exception {
        runtime.start(
                script(Mode.PROCESS, "trap 'exit 0' TERM; echo $$ >worker.pid; until [ -e done ]; do sleep 0.05; done")
                        .build());
        assertThat(isAlive("worker")).isTrue();

        if (stopped) {
            runtime.terminate(attempt);
        } else {
            Files.createFile(directory.resolve("done"));
        }

        assertThat(exit().exitCode()).isZero();
        assertThat(runtime.wasStopped(attempt)).isEqualTo(stopped);
    }

    @Test
    void anUnexpectedErrorAtTheStartFailsTheAttempt() throws Exception {
        assertThat(startError(as("", "/etc/no\0path", "true"))).contains("unexpected error", "InvalidPathException");
    }

    @Test
    void theCommandsPidIsKnownWhileItRuns() throws Exception {
        runtime.start(script(Mode.PROCESS, "echo $$ >worker.pid; exec sleep 300").build());
        assertThat(runtime.commandPid(attempt)).contains(pid("worker"));
        runtime.kill(attempt);
        assertThat(runtime.commandPid(attempt)).isEmpty();
    }

    @Test
    void anExitAfterASignalIsAnOrdinaryExit() throws Exception {
        runtime.start(script(Mode.PROCESS, "trap 'exit 7' USR2; echo $$ >worker.pid; sleep 300 & wait").build());
        long worker = pid("worker");
        assertThat(runtime.signal(attempt, HostSignal.USR2)).isEqualTo(worker);
        assertThat(exit().exitCode()).isEqualTo(7);
        assertThatThrownBy(() -> runtime.signal(attempt, HostSignal.USR2)).hasMessageContaining("not running");
    }

    @Test
    void aWrappedWorkerGetsSigtermAlthoughItsSupervisorWasSignalledFirst() throws Exception {
        runtime.start(script(Mode.PROCESS, "sh -c 'echo $$ >worker.pid; exec sleep 300'; true").build());
        assertThat(isAlive("worker")).isTrue();
        ProcessHandle.of(files().claim().orElseThrow().pid()).orElseThrow().destroy();

        runtime.terminate(attempt);

        assertThat(exit().exitCode()).isEqualTo(143);
        assertThat(files().interrupted()).isTrue();
    }

    @ParameterizedTest
    @EnumSource(Mode.class)
    void anExitThatCannotBeSavedIsReportedAlsoByTheNextAgentAndSavedLater(Mode mode) throws Exception {
        runtime.start(script(mode, "until [ -e go ]; do sleep 0.05; done; exit 7").build());
        // Links into a missing folder refuse even root's writes.
        for (String name : List.of("exit", "ended.new")) {
            Files.deleteIfExists(files().file(name));
            Files.createSymbolicLink(files().file(name), directory.resolve("disk").resolve(name));
        }
        Files.createFile(directory.resolve("go"));
        assertThat(exit().exitCode()).isEqualTo(7);

        runtime.close();
        runtime = ProcessRuntime.open(directory.resolve("node"), InstantSource.system(), machine);
        assertThat(exit().exitCode()).isEqualTo(7);

        Files.createDirectory(directory.resolve("disk"));
        await().until(files()::isEndingSaved);
        assertThat(files().state()).isEqualTo(exit());
    }

    @Test
    void aStopThatTheAgentHasAbandonedEndsAfterTheGracePeriod() throws Exception {
        runtime.start(
                script(Mode.PROCESS, "sh -c 'trap \"\" TERM; echo $$ >worker.pid; exec sleep 300'; true").build());
        assertThat(isAlive("worker")).isTrue();
        runtime.terminate(attempt, Duration.ofSeconds(1));
        runtime.close();
        await().until(() -> !isAlive("worker"));

        runtime = ProcessRuntime.open(directory.resolve("node"), InstantSource.system(), machine);
        assertThat(exit().exitCode()).isEqualTo(143);
        assertThat(exit().message()).isEqualTo(HostProgram.KILLED);
    }

    @ParameterizedTest
    @EnumSource(names = {"EXCLUSIVE_RUN", "CONTAINER"})
    void noSecretStaysOnTheDiskAfterItsAttempt(Mode mode) throws Exception {
        assertThat(output(script(mode, "[ $TOKEN = s3cret ]").environment(Map.of("TOKEN", "s3cret")))).isEmpty();
        try (Stream<Path> files = Files.walk(directory.resolve("node"))) {
            assertThat(files.filter(Files::isRegularFile))
                    .allSatisfy(file -> assertThat(file).content(StandardCharsets.ISO_8859_1).doesNotContain("s3cret"));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"EXCLUSIVE_RUN", "CONTAINER"})
    void theExitCodeIsRecordedOnAFullDisk(Mode mode) throws Exception {
        assumeTrue(machine.root() && machine.isolation().mounts(), "needs root");
        String disk = Files.createDirectory(directory.resolve("disk")).toString();
        assertThat(Machine.run(List.of("mount", "-t", "tmpfs", "-o", "size=4m", "tmpfs", disk)).exitCode()).isZero();
        try {
            InstalledGate.in(Path.of(disk));
            Launcher launcher = new Launcher(machine.with(machine.isolation(), Cgroups.NONE),
                    new PodDirectories(Path.of(disk)), Optional.empty());
            Launch launch = script(mode, "cat /dev/zero >disk/ballast 2>/dev/null; exit 7").build();
            AttemptDirectory files = launcher.prepare(launch);
            assertThat(launcher.spawn(files, launch)).isEqualTo(Launcher.Report.OK);
            assertThat(await().until(files::exitCode, Optional::isPresent)).contains(7);
        } finally {
            assertThat(Machine.run(List.of("umount", "--lazy", disk)).exitCode()).isZero();
        }
    }

    @Test
    void everyVariableOfAShellCanBeSet() throws Exception {
        Map<String, String> variables = new TreeMap<>();
        String names = Machine.run(List.of("bash", "-c", "f() { compgen -v; }; : | :; f")).output();
        for (String name : (names + "LC_ALL\nOLDPWD\nPS1\nstep\nodd.name").split("\n", -1)) {
            variables.put(name, "it's $" + name);
        }
        assertThat(variables).containsKeys("UID", "RANDOM");

        String printed = output(new LaunchBuilder(attempt, List.of(machine.tools().env()))
                .host(new HostProgram(Mode.CONCURRENT_RUN, "", "")).environment(variables));

        assertThat(printed.lines()).allMatch(line -> line.contains("="))
                .containsAll(variables.entrySet().stream().map(Object::toString).toList());
    }

    @Test
    void aMissingAccountOrFileIsAFailedStart() throws Exception {
        assertThat(startError(as("no-such-user", "", "true"))).contains("the user no-such-user does not exist");
        assertThat(startError(as("", "/no/such.env", "true"))).contains("envFile /no/such.env does not exist");
    }

    @Test
    void aUserGetsItsGroupsAndHomeAlsoInAContainer() throws Exception {
        assumeTrue(machine.root(), "only root can change the user");
        // Debian's account whose group has another number.
        String script = "echo $(id -un) $(id -Gn) $HOME >/dev/stdout";
        assertThat(output(as("sync", "", script + "; [ . -ef ~ ] && echo $LOGNAME")))
                .isEqualTo("sync nogroup /bin\nsync\n");
        assertThat(output(new LaunchBuilder(attempt, List.of("sh", "-c", script))
                .runAs(new RunAs(OptionalLong.of(4), OptionalLong.empty(), List.of(), false))))
                .isEqualTo("sync nogroup /bin\n");
    }

    @Test
    void rootOpensAnEnvFileOnlyIfNobodyElseCanChangeItsPath() throws Exception {
        assumeTrue(machine.root(), "only root can change the user");
        Path secret = Files.setPosixFilePermissions(Files.writeString(directory.resolve("secret"), "A=1\nB=1"),
                PosixFilePermissions.fromString("rw-------"));
        assertThat(output(as("daemon", secret.toString(), "echo $A$B").environment(Map.of("B", "2"))))
                .isEqualTo("12\n");

        Path theirs = Files.setAttribute(Files.createDirectory(directory.resolve("theirs")), "unix:uid", 1);
        Path theirLink = Files.createSymbolicLink(theirs.resolve("link"), secret);
        Path ourLink = Files.createSymbolicLink(directory.resolve("link"), theirLink);
        for (Path file : List.of(theirLink, ourLink, Files.createLink(theirs.resolve("hard"), secret))) {
            assertThat(startError(as("daemon", file.toString(), "echo $A")))
                    .contains("no file that the user daemon can read");
        }
    }

    /** The dynamic loader of each program that sees these variables creates a file. */
    @ParameterizedTest
    @EnumSource(names = {"PROCESS", "CONTAINER"})
    void variablesApplyOnlyAfterTheChangeOfUserAlsoForExec(Mode mode) throws Exception {
        assumeTrue(machine.root(), "only root can change the user");
        Path traces = Files.setAttribute(Files.createDirectory(directory.resolve("traces")), "unix:uid", 1);
        runtime.start(script(mode, "sleep 300").host(new HostProgram(mode, "daemon", ""))
                .environment(Map.of("LD_DEBUG", "libs", "LD_DEBUG_OUTPUT", traces + "/trace")).build());
        try (Execution exec = runtime.exec(attempt, List.of("id", "-un"))) {
            assertThat(exec.output()).hasContent("daemon");
        }
        try (Stream<Path> files = Files.list(traces)) {
            assertThat(files).isNotEmpty()
                    .allSatisfy(file -> assertThat(Files.getOwner(file).getName()).isEqualTo("daemon"));
        }
    }

    @Test
    void theWorkingDirectoryIsEnteredAsTheUser() throws Exception {
        assumeTrue(machine.root(), "only root can change the user");
        Path inner = Files.createDirectories(directory.resolve("private/inner"));
        Files.setPosixFilePermissions(directory.resolve("private"), PosixFilePermissions.fromString("rwx------"));
        assertThat(startError(as("daemon", "", "ls").workingDirectory(inner.toString()))).contains("may not enter it");
    }

    private LaunchBuilder as(String user, String envFile, String script) {
        return new LaunchBuilder(attempt, List.of("sh", "-c", script))
                .host(new HostProgram(Mode.CONCURRENT_RUN, user, envFile));
    }

    private LaunchBuilder script(Mode mode, String script) {
        return as("", "", script).host(new HostProgram(mode, "", "")).workingDirectory(directory.toString());
    }

    private String output(LaunchBuilder launch) throws Exception {
        ContainerState.Exited exited = run(launch);
        assertThat(exited.exitCode()).as(exited.message()).isZero();
        try (InputStream log = runtime.log(exited.attempt(), LogOptions.ALL).orElseThrow()) {
            return new String(log.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    private String startError(LaunchBuilder launch) throws Exception {
        ContainerState.Exited exited = run(launch);
        assertThat(exited.reason()).isEqualTo("StartError");
        return exited.message();
    }

    private ContainerState.Exited run(LaunchBuilder launch) throws Exception {
        runtime.start(launch.build());
        attempt = new Attempt(pod, "main", attempt.number() + 1);
        return exit();
    }

    private AttemptDirectory files() throws IOException {
        return new PodDirectories(directory.resolve("node")).attempt(attempt);
    }

    private ContainerState.Exited exit() {
        return (ContainerState.Exited) await().until(this::state, ContainerState.Exited.class::isInstance);
    }

    private ContainerState state() throws IOException {
        return requireNonNull(runtime.observe(pod).orElseThrow().containers().get("main")).current();
    }

    private long pid(String name) {
        Path file = directory.resolve(name + ".pid");
        return Long.parseLong(await()
                .until(() -> Files.exists(file) ? Files.readString(file) : "", text -> text.endsWith("\n")).strip());
    }

    private boolean isAlive(String name) {
        return ProcStat.of(pid(name)).filter(ProcStat::alive).isPresent();
    }

    private void kill(String name) {
        ProcStat.of(pid(name)).ifPresent(ProcessTree::kill);
    }
}

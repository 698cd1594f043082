package dev.highlander.guard.gate;

import static dev.highlander.guard.gate.GateRig.HOUR;
import static dev.highlander.guard.gate.GateRig.LEASE;
import static dev.highlander.guard.gate.GateRig.eventually;
import static dev.highlander.guard.gate.GateRig.signal;
import static dev.highlander.guard.gate.GateRig.words;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.guard.gate.GateStatus.Flag;
import dev.highlander.guard.gate.GateStatus.Liveness;
import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.guard.internal.NativeGate;
import dev.highlander.guard.internal.pod.GuardedContainer;
import dev.highlander.guard.internal.probe.ProbeServer;
import dev.highlander.ownership.time.SystemTime;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What every build of the gate does, with real processes. */
@Timeout(120)
abstract class GateContract {
    /** Ignores SIGTERM, and leaves a child that has a session and an environment of its own. */
    static final String STUBBORN = "trap '' TERM; echo $$ >main; (env -i setsid sh -c 'echo $$ >next; mv next orphan; exec sleep 1000' &); while :; do sleep 1; done";
    static final String IDLE = ": >started; while :; do sleep 0.05; done";
    /** Starts a daemon, which ends with the test's folder, and copies the file {@code ping} to {@code pong}. */
    private static final String DAEMON = "setsid -f sh -c 'echo $$ >daemon; while [ -e daemon ] && ! cp ping pong; do sleep 0.05; done' 2>/dev/null;"
            + " until [ -s daemon ]; do sleep 0.01; done; ";

    final GateRig rig;

    GateContract(Path folder) throws IOException {
        this.rig = new GateRig(folder);
    }

    @BeforeAll
    static void requireGate() {
        assumeTrue(NativeGate.isBuilt(), NativeGate.NOT_BUILT);
    }

    @AfterEach
    void stop() {
        rig.close();
    }

    @Test
    void theProgramSeesWhatItsUnguardedTwinSeesAndItsEpoch() throws Exception {
        String report = "read -r word; { echo $word; grep -E '^Sig(Blk|Ign)' /proc/self/status; ls /proc/self/fd; cat <&7; ulimit -n; umask; env | sort; } >$0; exit 7";
        Files.writeString(rig.folder.resolve("seven"), "seven\n");
        List<String> caller = List.of("sh", "-c",
                "trap '' USR1; ulimit -Sn 200; umask 27; exec env 'odd.name=a b' \"$@\" 7<seven",
                "sh");
        Process plain = rig.start(words(caller, List.of("sh", "-c", report, "plain")));
        Process guarded = rig.start(words(caller, rig.container(report), List.of("guarded")));
        for (Process process : List.of(plain, guarded)) {
            process.getOutputStream().write("hello\n".getBytes(UTF_8));
            process.getOutputStream().flush();
        }
        rig.grant(42, HOUR);

        assertThat(List.of(plain.waitFor(), guarded.waitFor())).containsOnly(7);
        String guardedReport = Files.readString(rig.folder.resolve("guarded"));
        assertThat(guardedReport).startsWith("hello\n").contains("\nseven\n", "HIGHLANDER_EPOCH=42\n");
        // A failure prints only the lines that differ, not the whole environment twice.
        assertThat(rig.folder.resolve("plain")).hasContent(guardedReport.replace("HIGHLANDER_EPOCH=42\n", ""));
        assertThat(rig.status(State.DONE).flags()).containsExactly(Flag.FAILED);
    }

    @Test
    void aHostProgramCanTrapSignalsThatTheNodeIgnores() throws Exception {
        HostRig host = new HostRig(rig);
        Process reaper = host.start("a", "PROCESS",
                "grep -E '^Sig(Blk|Ign)' /proc/self/status >signals; ls /proc/self/fd >fds");

        assertThat(reaper.waitFor()).isZero();
        assertThat(rig.read("signals").lines()).hasSize(2).allMatch(line -> line.endsWith("\t0000000000000000"));
        assertThat(rig.read("fds").lines()).containsExactly("0", "1", "2", "3");
    }

    @ParameterizedTest
    @CsvSource({"8, 360000, run, false", "7, -1, run, false", "7, 360000, stop, false", "7, 360000, run, true"})
    void aHostProgramStartsOnlyUnderTheLiveEpochOfItsLock(long epoch, long left, String order, boolean ended)
            throws Exception {
        HostRig host = new HostRig(rig);
        host.grant(epoch, left, order);
        if (ended) {
            Files.createFile(host.epoch.resolve("ended"));
        }

        host.start("a", "PROCESS", IDLE).waitFor();

        assertThat(host.exit("a")).startsWith("125 ");
        assertThat(rig.folder.resolve("started")).doesNotExist();
    }

    @Test
    void aHostRunKeepsItsEpochInUseUntilItsSessionIsEmptyAndLeavesItsDaemon() throws Exception {
        HostRig host = new HostRig(rig);
        host.running("a", "EXCLUSIVE_RUN", DAEMON + "until [ -e go ]; do sleep 0.05; done & : >started");
        rig.awaitFile("a/remaining");
        assertThat(host.isInUse()).isTrue();

        Files.createFile(rig.folder.resolve("go"));
        assertThat(host.exit("a")).isEqualTo("0 0 end");
        assertThat(host.isInUse()).isFalse();
        Files.createFile(rig.folder.resolve("ping"));
        rig.awaitFile("pong");
    }

    @Test
    void aHostProgramWhoseLeaseIsNotRenewedGetsItsStopSignalAndIsKilledWithItsHooksChildren() throws Exception {
        HostRig host = new HostRig(rig);
        host.running("a", "PROCESS", "trap ': >signalled' TERM; " + IDLE);
        assertThat(host.hook("a", "trap '' TERM; " + DAEMON).waitFor()).isZero();

        host.stopRenewing();

        assertThat(host.exit("a")).startsWith(Gate.LEASE_LOST + " ");
        assertThat(rig.folder.resolve("signalled")).exists();
        assertThat(rig.hasEnded("daemon")).isTrue();
        assertThat(host.epoch.resolve("ended")).exists();
    }

    /** Its own deadline is an hour away, and the reaper is paused because it would wake the gate. */
    @Test
    void theFirstGateThatSeesTheEndKillsTheProgramOfAGateThatGetsNoTurn() throws Exception {
        HostRig host = new HostRig(rig);
        host.grantForAnHour();
        Process reaper = host.running("a", "PROCESS",
                "echo $PPID >gate.pid; echo $$ >main; sleep 1000 & echo $! >child; " + IDLE);
        signal(reaper.pid(), "STOP");
        signal(Long.parseLong(rig.read("gate.pid")), "STOP");

        host.grant(HostRig.EPOCH, -1, "run");
        host.start("b", "PROCESS", "true").waitFor();

        eventually().until(() -> rig.hasEnded("main") && rig.hasEnded("child"));
    }

    /** The deadline is an hour away. A signal wakes the gate. */
    @ParameterizedTest
    @CsvSource({"8, run, false", "7, kill, false", "7, stop, true"})
    void aHostProgramEndsWithItsEpochAndGetsItsStopSignalOnlyWhileThatLasts(long epoch, String order, boolean orderly)
            throws Exception {
        HostRig host = new HostRig(rig);
        host.grantForAnHour();
        host.running("a", "PROCESS", "trap ': >signalled; exit 0' TERM; echo $PPID >gate.pid; " + IDLE);

        host.grant(epoch, HOUR, order);
        signal(Long.parseLong(rig.read("gate.pid")), "CHLD");

        assertThat(host.exit("a")).startsWith(Gate.LEASE_LOST + " ");
        assertThat(Files.exists(rig.folder.resolve("signalled"))).isEqualTo(orderly);
        assertThat(Files.exists(host.epoch.resolve("ended"))).isNotEqualTo(orderly);
    }

    /** Once the stop signal has ended its parent, such a child looks like a daemon. The command of {@code su} is one. */
    @ParameterizedTest
    @ValueSource(strings = {"TERM", "USR1"})
    void aHostRunsChildInASessionOfItsOwnGetsTheStopSignalAndKeepsTheEpochInUse(String stopSignal) throws Exception {
        HostRig host = new HostRig(rig);
        host.grantForAnHour();
        host.useStopSignal(stopSignal);
        String child = "trap \": >signalled\" " + stopSignal
                + "; : >started; until [ -e go ]; do sleep 0.05; done; : >finished";
        host.running("a", "EXCLUSIVE_RUN",
                "echo $$ >main; echo $PPID >gate.pid; setsid -w sh -c '" + child + "'; true");

        host.grant(HostRig.EPOCH, HOUR, "stop");
        signal(Long.parseLong(rig.read("gate.pid")), "CHLD");

        rig.awaitFile("signalled");
        eventually().until(() -> rig.hasEnded("main"));
        assertThat(host.isInUse()).isTrue();
        Files.createFile(rig.folder.resolve("go"));
        assertThat(host.exit("a")).startsWith(Gate.LEASE_LOST + " ");
        assertThat(rig.folder.resolve("finished")).exists();
    }

    @Test
    void aSessionThatAHostProgramHasStartedIsOnTheFuseBeforeTheDeadline() throws Exception {
        HostRig host = new HostRig(rig);
        Process reaper = host.running("a", "PROCESS", "echo $PPID >gate.pid; trap '' TERM; " + DAEMON
                + "trap 'kill -STOP $(cat reaper.pid gate.pid)' TERM; " + IDLE);
        Files.writeString(rig.folder.resolve("reaper.pid"), reaper.pid() + "\n");

        host.stopRenewing();

        eventually().until(() -> rig.hasEnded("daemon"));
    }

    @Test
    void theKernelKillsAPausedGateAndItsProgramAtTheDeadline() throws Exception {
        HostRig host = new HostRig(rig);
        Process reaper = host.running("a", "PROCESS", "echo $PPID >gate.pid; echo $$ >main; " + IDLE);
        signal(reaper.pid(), "STOP");
        signal(Long.parseLong(rig.read("gate.pid")), "STOP");

        host.stopRenewing();

        eventually().until(() -> rig.hasEnded("main"));
        assertThat(host.isInUse()).as("until the reaper has looked for other processes").isTrue();
        signal(reaper.pid(), "CONT");
        assertThat(host.exit("a")).startsWith(Gate.LEASE_LOST + " ");
    }

    @Test
    void theEndOfOneHostProgramLeavesTheOthersOfItsEpochRunning() throws Exception {
        HostRig host = new HostRig(rig);
        host.running("a", "PROCESS", ": >started; until [ -e go ]; do sleep 0.05; done");
        host.start("b", "EXCLUSIVE_RUN", "true").waitFor();

        Files.createFile(rig.folder.resolve("go"));

        assertThat(host.exit("a")).isEqualTo("0 0 end");
    }

    @ParameterizedTest
    @ValueSource(strings = {"lock", "gate", "reaper"})
    void aHostRunsDaemonIsDeadBeforeItsEpochIsUnusedAfterALoss(String lost) throws Exception {
        HostRig host = new HostRig(rig);
        Process reaper = host.running("a", "EXCLUSIVE_RUN", DAEMON + IDLE);
        switch (lost) {
            case "lock" -> Files.writeString(rig.folder.resolve("a/control"), "l00000000000000\n");
            case "gate" -> signal(reaper.children().findFirst().orElseThrow().pid(), "KILL");
            default -> signal(reaper.pid(), "KILL");
        }
        eventually().until(() -> !host.isInUse());
        assertThat(rig.hasEnded("daemon")).isTrue();
    }

    @Test
    void everyCatchableSignalReachesTheProgramOnceAndTheGateGoesOn() throws Exception {
        // Not SIGKILL and SIGSTOP, nor the two of the C library, nor SIGCHLD, which the script's own children send.
        List<Integer> signals = IntStream.rangeClosed(1, 64)
                .filter(number -> !List.of(9, 17, 19, 32, 33).contains(number))
                .boxed().toList();
        StringBuilder traps = new StringBuilder(": >got; mkfifo idle; ");
        signals.forEach(number -> traps.append("trap 'echo " + number + " >>got' " + number + "; "));
        Process gate = rig.start(words(List.of("env", "--default-signal"),
                rig.container(traps + ": >started; while :; do read x <>idle; done")));
        rig.grant(1, HOUR);
        rig.awaitFile("started");
        for (int number : signals) {
            signal(gate.pid(), Integer.toString(number));
            eventually().until(() -> rig.read("got").endsWith(Integer.toString(number)));
        }

        assertThat(rig.read("got").lines().map(Integer::valueOf)).isEqualTo(signals);
        assertThat(rig.statusAfter(10).state()).isEqualTo(State.RUNNING);
    }

    @Test
    void atTheDeadlineEveryProcessIsGoneBeforeTheGateConfirmsIt() throws Exception {
        Process gate = rig.start(rig.container(STUBBORN));
        rig.watchdog("exec sleep 1000");
        long deadline = rig.holdUntil("orphan");

        assertThat(gate.waitFor()).isEqualTo(Gate.LEASE_LOST);
        GateStatus done = rig.status(State.DONE);
        assertThat(done.clock()).isGreaterThanOrEqualTo(deadline);
        assertThat(done.flags()).contains(Flag.NOT_RENEWED);
        assertThat(Path.of("/proc", rig.read("orphan"))).doesNotExist();
    }

    @Test
    void theWatchdogKillsEveryProcessWhileTheGateGetsNoCpu() throws Exception {
        Process gate = rig.start(rig.container(STUBBORN));
        rig.holdUntil("orphan");
        long seen = rig.status(_ -> true).clock();
        eventually().until(() -> rig.grant(1, 300) > seen + 300 + 40);
        rig.watchdog("exec sleep 1000");
        signal(gate.pid(), "STOP");

        eventually().until(() -> rig.hasEnded("main") && rig.hasEnded("orphan"));
        rig.grant(1, HOUR);
        signal(gate.pid(), "CONT");
        assertThat(gate.waitFor()).isEqualTo(Gate.LEASE_LOST);
        assertThat(rig.status(State.DONE).flags()).contains(Flag.NOT_RENEWED);
    }

    /** A session that the gate has not seen is not on the fuse, so the gate needs time to kill it. */
    @Test
    void withRenewalsOverdueAndTheGatePausedTheWatchdogKillsEarlyEnoughForANewSession() throws Exception {
        Process gate = rig.start(rig.container("echo $$ >main; touch started; until [ -e go ]; do sleep 0.05; done; "
                + "setsid sh -c 'echo $$ >unseen; touch escaped; exec sleep 1000' & wait"));
        long deadline = rig.grant(1, 1200);
        rig.awaitFile("started");
        signal(gate.pid(), "STOP");
        Files.createFile(rig.folder.resolve("go"));
        rig.awaitFile("escaped");
        rig.watchdog(Map.of("GUARD_LEASE_MILLIS", "60000"), "exec sleep 1000");

        eventually().until(() -> rig.hasEnded("main"));
        signal(gate.pid(), "CONT");
        assertThat(gate.waitFor()).isEqualTo(Gate.LEASE_LOST);
        assertThat(rig.hasEnded("unseen")).isTrue();
        assertThat(rig.status(State.DONE).clock()).isLessThan(deadline - 200);
    }

    @Test
    void aProgramRunsOnWhileItsGateGetsNoCpuAndItsLeaseIsRenewed() throws Exception {
        Process gate = rig.start(rig.container(IDLE));
        rig.watchdog(Map.of("GUARD_LEASE_MILLIS", "3000"), "exec sleep 1000");
        long deadline = rig.holdUntil("started");
        signal(gate.pid(), "STOP");
        rig.grant(1, HOUR);
        eventually().until(() -> bootClock() > deadline + 10);

        assertThat(rig.status(State.RUNNING).liveness()).isEqualTo(Liveness.ALIVE);
        signal(gate.pid(), "CONT");
        assertThat(rig.status(later -> later.clock() > deadline + 30).state()).isEqualTo(State.RUNNING);
    }

    @Test
    void withoutAWatchdogAGateThatWasStarvedOfCpuKillsEarly() throws Exception {
        Process gate = rig.start(rig.container(IDLE));
        long deadline = rig.grant(1, 1000);
        rig.awaitFile("started");
        signal(gate.pid(), "STOP");
        long stopped = bootClock();
        eventually().until(() -> bootClock() > stopped + 150);
        signal(gate.pid(), "CONT");

        assertThat(gate.waitFor()).isEqualTo(Gate.LEASE_LOST);
        assertThat(rig.status(State.DONE).clock()).isLessThan(deadline - 100);
    }

    @Test
    void aGateThatIsKilledTakesItsProgramWithItAndIsSeenDead() throws Exception {
        Process gate = rig.start(rig.container(STUBBORN));
        rig.grant(1, HOUR);
        rig.awaitFile("orphan");
        rig.statusAfter(40);
        gate.destroyForcibly().waitFor();

        eventually().until(() -> rig.hasEnded("main") && rig.hasEnded("orphan"));
        assertThat(rig.status(State.RUNNING).liveness()).isEqualTo(Liveness.DEAD);
    }

    @Test
    void theWatchdogRestartsAnAgentOnlyWhileAProgramRuns() throws Exception {
        assertThat(rig.watchdog("exit 3").waitFor()).isEqualTo(3);

        Process gate = rig.running(IDLE);
        Process watchdog = rig.watchdog("[ -e first ] && : >second; : >first; exit 4");
        rig.awaitFile("second");
        gate.toHandle().destroy();
        assertThat(watchdog.waitFor()).isEqualTo(4);
    }

    @Test
    void aGrantForAnotherGateOrInThePastStartsNothing() throws Exception {
        Process gate = rig.start(rig.container(IDLE));
        GateStatus waiting = rig.status(State.WAITING);
        for (Grant grant : List.of(new Grant("00000000-0000-0000-0000-000000000000", 1, waiting.clock() + HOUR, false),
                new Grant(waiting.id(), 1, waiting.clock(), false))) {
            rig.files.grant(grant);
            assertThat(rig.statusAfter(30).state()).isEqualTo(State.WAITING);
        }
        Files.writeString(rig.files.grantFile(), waiting.id() + " 1 99999999999999999999999 run\n");
        assertThat(rig.statusAfter(30).state()).isEqualTo(State.WAITING);
        gate.toHandle().destroy();
        assertThat(gate.waitFor()).isEqualTo(143);
        assertThat(rig.folder.resolve("started")).doesNotExist();
    }

    @Test
    void aGrantWithAnotherEpochStopsTheProgramAndItsExitWithZeroIsNoCompletion() throws Exception {
        Process gate = rig.running("trap 'exit 0' TERM; " + IDLE);
        rig.grant(2, HOUR);
        assertThat(gate.waitFor()).isEqualTo(Gate.LEASE_LOST);
        assertThat(rig.status(State.DONE).epoch()).isEqualTo(1);
    }

    @Test
    void anOrderToKillEndsEveryProcessLongBeforeTheDeadlineWithoutAStopSignal() throws Exception {
        Process gate = rig.start(rig.container(STUBBORN.replace("trap ''", "trap ': >signalled'")));
        rig.grant(1, HOUR);
        rig.awaitFile("orphan");
        rig.files.kill(rig.status(State.RUNNING).id(), 1);

        assertThat(gate.waitFor()).isEqualTo(Gate.LEASE_LOST);
        assertThat(Path.of("/proc", rig.read("orphan"))).doesNotExist();
        assertThat(rig.folder.resolve("signalled")).doesNotExist();
        assertThat(rig.read("log")).contains("killed at once");
    }

    @Test
    void theWatchdogCarriesOutAnOrderToKillWhileTheGateGetsNoCpu() throws Exception {
        Process gate = rig.running("echo $$ >main; " + IDLE);
        // It restarts an agent only after it has read the grant.
        rig.watchdog("[ -e first ] && : >second && exec sleep 1000; : >first");
        rig.awaitFile("second");
        signal(gate.pid(), "STOP");
        rig.files.kill(rig.status(State.RUNNING).id(), 1);

        eventually().until(() -> rig.hasEnded("main"));
        signal(gate.pid(), "CONT");
        assertThat(gate.waitFor()).isEqualTo(Gate.LEASE_LOST);
    }

    @Test
    void theWatchdogAlsoKillsTheProgramOfASecondGate() throws Exception {
        rig.watchdog("exec sleep 1000");
        for (int gates = 0; gates < 2; gates++) {
            Process gate = rig.running("echo $$ >main; " + IDLE);
            signal(gate.pid(), "STOP");

            rig.files.kill(rig.status(State.RUNNING).id(), 1);

            eventually().until(() -> rig.hasEnded("main"));
            signal(gate.pid(), "CONT");
            assertThat(gate.waitFor()).isEqualTo(Gate.LEASE_LOST);
            Files.delete(rig.folder.resolve("started"));
        }
    }

    /** The reaper is paused first, because it would wake the gate, which would put the session on the fuse. */
    @Test
    void theReaperKillsASessionThatItsDeadGateNeverSaw() throws Exception {
        HostRig host = new HostRig(rig);
        host.grantForAnHour();
        Process reaper = host.running("a", "PROCESS",
                "trap '' TERM; echo $PPID >gate.pid; : >started; until [ -e go ]; do sleep 0.05; done; "
                        + "setsid sh -c 'echo $$ >unseen; : >escaped; exec sleep 1000' & wait");
        long gate = Long.parseLong(rig.read("gate.pid"));
        signal(reaper.pid(), "STOP");
        signal(gate, "STOP");
        Files.createFile(rig.folder.resolve("go"));
        rig.awaitFile("escaped");

        signal(gate, "KILL");
        signal(reaper.pid(), "CONT");

        assertThat(host.exit("a")).startsWith("137 ");
        assertThat(rig.hasEnded("unseen")).isTrue();
    }

    @Test
    void aGrantWithAnotherEpochDoesNotExtendTheDeadline() throws Exception {
        Process gate = rig.start(rig.container("trap '' TERM; " + IDLE));
        long deadline = rig.holdUntil("started");

        rig.files.grant(new Grant(rig.status(_ -> true).id(), 2, deadline + HOUR, false));

        assertThat(gate.waitFor()).isEqualTo(Gate.LEASE_LOST);
        assertThat(rig.status(State.DONE).clock()).as("long before the grace period ends").isLessThan(deadline + 3000);
    }

    @Test
    void aGrantThatLeavesNoTimeForAnOrderlyStopStartsNothing() throws Exception {
        gate(Duration.ofMinutes(10), Duration.ZERO, IDLE);

        rig.grant(1, 11_000);

        assertThat(rig.statusAfter(30).state()).isEqualTo(State.WAITING);
    }

    @Test
    void aProgramThatIgnoresTheGatesStopSignalIsKilledAfterItsGracePeriod() throws Exception {
        Process gate = gate(LEASE, Duration.ofMillis(200), "trap '' TERM; " + IDLE);
        long deadline = rig.grant(1, HOUR);
        rig.awaitFile("started");

        rig.files.grant(new Grant(rig.status(State.RUNNING).id(), 1, deadline, true));

        assertThat(gate.waitFor()).isEqualTo(Gate.LEASE_LOST);
    }

    @Test
    void withoutAGracePeriodAProgramGetsOneStopSignalAndTheRestOfItsLease() throws Exception {
        Process gate = gate(LEASE, Duration.ZERO, "trap 'echo stop >>signals' TERM; " + IDLE);
        long deadline = rig.grant(1, HOUR);
        rig.awaitFile("started");

        rig.files.grant(new Grant(rig.status(State.RUNNING).id(), 1, deadline, true));

        rig.awaitFile("signals");
        assertThat(rig.statusAfter(50).state()).isEqualTo(State.STOPPING);
        assertThat(rig.read("signals")).isEqualTo("stop");
        assertThat(gate.isAlive()).isTrue();
    }

    @Test
    void aProgramWhoseLeaseIsNotRenewedGetsItsStopSignalBeforeTheDeadline() throws Exception {
        rig.watchdog("exec sleep 1000");
        Process gate = gate(Duration.ofSeconds(30), Duration.ZERO, "trap ': >clean; exit 0' TERM; " + IDLE);
        eventually().until(() -> rig.grant(1, 700) > 0 && Files.exists(rig.folder.resolve("started")));

        assertThat(gate.waitFor()).isEqualTo(Gate.LEASE_LOST);
        assertThat(rig.folder.resolve("clean")).exists();
        assertThat(rig.status(State.DONE).flags()).contains(Flag.NOT_RENEWED);
    }

    @Test
    void aWaitingGateThatIsToldToKillStartsNothing() throws Exception {
        Process gate = rig.start(rig.container(IDLE));
        rig.files.kill(rig.status(State.WAITING).id(), 1);
        assertThat(gate.waitFor()).isEqualTo(Gate.LEASE_LOST);
        assertThat(rig.folder.resolve("started")).doesNotExist();
    }

    @Test
    void aStopByTheGateUsesTheConfiguredSignal() throws Exception {
        Process gate = rig.start(words(List.of("env", "HIGHLANDER_STOP_SIGNAL=SIGUSR2"),
                rig.container("trap ': >clean; exit 0' USR2; " + IDLE)));
        rig.grant(1, HOUR);
        rig.awaitFile("started");
        rig.files.grant(new Grant(rig.status(State.RUNNING).id(), 1, 0, true));
        assertThat(gate.waitFor()).isEqualTo(Gate.LEASE_LOST);
        assertThat(rig.folder.resolve("clean")).exists();
    }

    @ParameterizedTest
    @ValueSource(strings = {"HIGHLANDER_STOP_SIGNAL=SIGNONE", "HIGHLANDER_STOP_SIGNAL=99",
        "HIGHLANDER_PID_NAMESPACE=yes"})
    void aBadSettingIsNamedAndStartsNothing(String setting) throws Exception {
        assertThat(rig.start(words(List.of("env", setting), rig.container(IDLE))).waitFor()).isEqualTo(125);
        assertThat(rig.read("log")).contains(setting.replace("=", ": found `") + "`, expected");
    }

    @Test
    void aContainerWhoseGateIsNotPid1IsRefused() throws Exception {
        Files.delete(rig.tools.folder().resolve("subreaper"));
        assertThat(rig.start(rig.container(IDLE)).waitFor()).isEqualTo(125);
        assertThat(rig.read("log")).contains("remove shareProcessNamespace");
    }

    @ParameterizedTest
    @ValueSource(strings = {"TERM", "WINCH", "USR1"})
    void aStopTakesAsLongAsItNeedsAndIsNoCompletion(String stopSignal) throws Exception {
        Process gate = rig
                .running("trap 'until [ -e finish ]; do sleep 0.05; done; exit 0' " + stopSignal + "; " + IDLE);
        signal(gate.pid(), stopSignal);
        rig.status(status -> status.flags().contains(Flag.TERMINATING));
        assertThat(rig.statusAfter(30).ended()).isFalse();
        Files.createFile(rig.folder.resolve("finish"));
        assertThat(gate.waitFor()).isZero();
        assertThat(rig.status(GateStatus::ended).state()).isEqualTo(State.DONE);
    }

    @Test
    void anExitWithZeroIsACompletionUnlessAPreStopHookCausedIt() throws Exception {
        String script = ": >started; until [ -e quit ]; do sleep 0.05; done";
        Process hooked = rig.running(script);
        assertThat(rig.probe("pre-stop", "exec", "touch", "quit").waitFor()).isZero();
        assertThat(hooked.waitFor()).isZero();
        assertThat(rig.status(GateStatus::ended).state()).isEqualTo(State.DONE);

        assertThat(rig.running(script).waitFor()).isZero();
        assertThat(rig.status(GateStatus::ended).state()).isEqualTo(State.COMPLETED);
    }

    @Test
    void aTerminatingStandbyRunsNoHookAndStartsNothing() throws Exception {
        Process gate = rig.start(rig.container(IDLE));
        assertThat(rig.probe("pre-stop", "exec", "touch", "hooked").waitFor()).isZero();
        rig.grant(1, HOUR);
        assertThat(rig.statusAfter(30).state()).isEqualTo(State.DONE);
        signal(gate.pid(), "WINCH");
        assertThat(gate.waitFor()).isNotZero();
        assertThat(rig.folder).isDirectoryNotContaining("glob:**/{started,hooked}");
    }

    @Test
    void aGateThatIsToldToSkipExitsWithZeroAndStartsNothing() throws Exception {
        Process gate = rig.start(rig.container(IDLE));
        rig.files.skip(rig.status(State.WAITING).id());
        assertThat(gate.waitFor()).isZero();
        assertThat(rig.folder.resolve("started")).doesNotExist();
    }

    @Test
    void aSidecarWhoseWorkIsDoneCountsAsStartedAndWaitsForItsSignal() throws Exception {
        Process gate = rig.start(rig.container(IDLE));
        Process startup = rig.probe("startup", "exec", "false");
        rig.files.dismiss(rig.status(State.WAITING).id(), Gate.Dismissal.IDLE);
        assertThat(startup.waitFor()).isZero();
        rig.statusAfter(30);
        assertThat(gate.isAlive()).isTrue();
        gate.destroy();
        assertThat(gate.waitFor()).isEqualTo(143);
        assertThat(rig.folder.resolve("started")).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"REPLACE, 214, must be replaced", "RESTART, 213, read its Secrets"})
    void aDismissedGateSaysWhyAndStartsNothing(Gate.Dismissal reason, int code, String message) throws Exception {
        Process gate = rig.start(rig.container(IDLE));
        rig.files.dismiss(rig.status(State.WAITING).id(), reason);
        assertThat(gate.waitFor()).isEqualTo(code);
        assertThat(rig.read("log")).contains(message);
        assertThat(rig.folder.resolve("started")).doesNotExist();
    }

    @Test
    void aWaitingContainersStartupProbeReportsTheAgentsWarningOnce() throws Exception {
        Files.writeString(rig.folder.resolve("agent/warning"), "no route");
        rig.start(rig.container(IDLE));
        assertThat(rig.probe("startup").waitFor()).isOne();
        assertThat(rig.read("log")).isEqualTo("no route");
        Process again = rig.probe("startup");
        rig.statusAfter(30);
        rig.grant(1, HOUR);
        assertThat(again.waitFor()).isZero();
    }

    @Test
    void aStandbyIsNotReadyBeforeItsAgentHasStarted() throws Exception {
        Files.delete(rig.folder.resolve("agent/started"));
        rig.start(rig.container(IDLE));
        Process readiness = rig.probe("readiness");
        rig.statusAfter(30);
        assertThat(readiness.isAlive()).isTrue();
        Files.createFile(rig.folder.resolve("agent/started"));
        assertThat(readiness.waitFor()).isZero();
    }

    @Test
    void theWatchdogBlowsTheFuseOfAContainerThatStartsAfterIt() throws Exception {
        rig.watchdog(Map.of("GUARD_GATES", "init.migrate container.cron"), "touch watching; exec sleep 1000");
        rig.awaitFile("watching");
        Files.createSymbolicLink(rig.folder.resolve("gate/bin"), rig.tools.folder());
        Files.createDirectory(rig.folder.resolve("gate/container.cron"));
        GateFiles files = new GuardedContainer(GuardedContainer.Role.CONTAINER, "cron").files(rig.files);
        Process gate = rig.start(words(List.of(rig.tools.program().toString(), "run", "--container"),
                files.options(GateRig.LEASE, Duration.ofMinutes(1)),
                List.of("--", "sh", "-c", "trap '' TERM; echo $$ >next; mv next cron; exec sleep 1000")));
        eventually().until(() -> {
            for (GateStatus status : files.status().stream().toList()) {
                files.grant(new Grant(status.id(), 1, status.clock() + 300, false));
            }
            return Files.exists(rig.folder.resolve("cron"));
        });
        signal(gate.pid(), "STOP");

        eventually().until(() -> rig.hasEnded("cron"));
        signal(gate.pid(), "CONT");
        assertThat(gate.waitFor()).isEqualTo(Gate.LEASE_LOST);
    }

    @Test
    void probesAndThePostStartHookWaitForTheProgram() throws Exception {
        rig.start(rig.container(IDLE));
        assertThat(rig.probe("post-start", "exec", "sh", "-c", "sleep 0.2; echo $HIGHLANDER_EPOCH >hooked").waitFor())
                .isZero();
        Process startup = rig.probe("startup", "exec", "cp", "hooked", "probed");
        assertThat(rig.probe("liveness", "exec", "false").waitFor()).isZero();
        assertThat(rig.probe("readiness", "exec", "false").waitFor()).isZero();
        rig.statusAfter(30);
        assertThat(rig.folder).isDirectoryNotContaining("glob:**/{probed,hooked}");

        rig.grant(5, HOUR);
        assertThat(startup.waitFor()).isZero();
        assertThat(rig.read("probed")).isEqualTo("5");
        assertThat(rig.probe("readiness", "exec", "false").waitFor()).isOne();
    }

    @Test
    void aStandbysReadinessProbeRecordsItsFirstSuccessWithoutBeingRunAgain() throws Exception {
        rig.start(rig.container(IDLE));
        assertThat(rig.probe("readiness", "exec", "sh", "-c", "touch tried; test -e loaded").waitFor()).isZero();
        rig.grant(1, HOUR);
        rig.awaitFile("tried");
        assertThat(rig.folder.resolve("gate/ready")).doesNotExist();

        Files.createFile(rig.folder.resolve("loaded"));
        rig.awaitFile("gate/ready");
        assertThat(rig.probe("started", "exec", "false").waitFor()).isZero();
        assertThat(rig.probe("readiness", "exec", "false").waitFor()).isOne();
    }

    @Test
    void theAgentCanHoldReadinessBackAndFailLivenessForOneGate() throws Exception {
        rig.running(IDLE);
        Path unready = Files.writeString(rig.folder.resolve("agent/unready"), "not yet");
        Process readiness = rig.probe("readiness");
        rig.statusAfter(30);
        assertThat(readiness.isAlive()).isTrue();
        Files.delete(unready);
        assertThat(readiness.waitFor()).isZero();

        Files.writeString(rig.folder.resolve("agent/hand-over"), "another gate");
        assertThat(rig.probe("liveness").waitFor()).isZero();
        Files.writeString(rig.folder.resolve("agent/hand-over"), rig.status(State.RUNNING).id());
        assertThat(rig.probe("liveness").waitFor()).isOne();
    }

    @Test
    void aPostStartHookThatFailsStopsTheProgram() throws Exception {
        Process gate = rig.start(rig.container(IDLE));
        assertThat(rig.probe("post-start", "exec", "false").waitFor()).isZero();
        rig.grant(1, HOUR);
        assertThat(gate.waitFor()).isEqualTo(143);
        assertThat(rig.read("log")).contains("postStart hook");
    }

    @Test
    void aProgramThatIsStoppedForItsHookIsNeverReadyAndDoesNotExitWithZero() throws Exception {
        Process gate = rig.start(
                rig.container("trap ': >stopping; until [ -e go ]; do sleep 0.05; done; exit 0' TERM; " + IDLE));
        assertThat(rig.probe("post-start", "exec", "sh", "-c", "until [ -e started ]; do sleep 0.05; done; exit 1")
                .waitFor()).isZero();
        Process startup = rig.probe("startup", "exec", "touch", "probed");
        rig.grant(1, HOUR);
        rig.awaitFile("stopping");
        assertThat(startup.waitFor(500, TimeUnit.MILLISECONDS)).as("the startup probe has returned").isFalse();

        Files.createFile(rig.folder.resolve("go"));
        assertThat(gate.waitFor()).isEqualTo(143);
    }

    @Test
    void networkProbesGoThroughTheAgent() throws Exception {
        rig.running(IDLE);
        try (SystemTime time = new SystemTime("timer"); ExecutorService agent = Executors.newSingleThreadExecutor()) {
            Future<?> _ = agent.submit(() -> {
                new ProbeServer(rig.folder.resolve("agent/probes"), () -> "1.34", time).serve();
                return null;
            });
            try {
                String port;
                try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                    port = Integer.toString(server.getLocalPort());
                    assertThat(rig.probe("liveness", "tcp", "localhost", port).waitFor()).isZero();
                }
                assertThat(rig.probe("liveness", "tcp", "localhost", port).waitFor()).isOne();
                assertThat(rig.read("log")).contains("Connection refused");
            } finally {
                agent.shutdownNow();
            }
        }
    }

    private Process gate(Duration lease, Duration grace, String script) throws IOException {
        return rig.start(words(List.of(rig.tools.program().toString(), "run", "--container"),
                rig.files.options(lease, grace), List.of("--", "sh", "-c", script)));
    }

    static long bootClock() throws IOException {
        return Long.parseLong(Files.readString(Path.of("/proc/uptime")).split(" ", -1)[0].replace(".", ""));
    }
}

package dev.highlander.guard.gate;

import static dev.highlander.guard.gate.GateRig.HOUR;
import static dev.highlander.guard.gate.GateRig.eventually;
import static dev.highlander.guard.gate.GateRig.signal;
import static dev.highlander.guard.gate.GateRig.words;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.testsupport.ChildProcesses;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The gate as it ships, also as PID 1 and with the privileges of a container. */
@EnabledOnOs(OS.LINUX)
@Tag("integration")
class StaticGateTest extends GateContract {
    private static final List<String> AS_PID_1 = List.of("unshare", "--pid", "--fork", "--kill-child", "--mount-proc");
    private static final List<String> WITHOUT_CAP_KILL = List.of("setpriv", "--bounding-set", "-kill");
    private static final String AS_ANOTHER_USER = "exec setpriv --reuid 999 --regid 999 --clear-groups sh -c \"$0\"";

    StaticGateTest(@TempDir Path folder) throws IOException {
        super(folder);
        Files.setPosixFilePermissions(folder, PosixFilePermissions.fromString("rwxrwxrwx"));
    }

    @Test
    void aPreloadedLibraryIsLoadedIntoTheProgramButNotTheGate() throws Exception {
        rig.start(words(List.of("env", "LD_PRELOAD=/missing.so"), rig.container(IDLE)));
        rig.status(State.WAITING);
        assertThat(rig.read("log")).isEmpty();
        rig.grant(1, HOUR);
        rig.awaitFile("started");
        assertThat(rig.read("log")).contains("/missing.so");
    }

    @Test
    void anIdleGateEndsOnTheStopSignalOfAnyImage() throws Exception {
        Process idle = rig.start(List.of(rig.container(IDLE).getFirst(), "idle"));
        // A process that does not wait for SIGWINCH ignores it.
        eventually().until(() -> {
            signal(idle.pid(), "WINCH");
            return idle.waitFor(1, TimeUnit.SECONDS);
        });
        assertThat(idle.exitValue()).isZero();
    }

    @Test
    void theGatesCodeNeedsNoDiskEvenWithoutLockedMemory() throws Exception {
        assumeRoot();
        assumeTrue(!Files.getFileStore(rig.folder).type().equals("tmpfs"), "needs a temporary folder on a disk");
        Process gate = rig.start(
                words(List.of("prlimit", "--memlock=0", "setpriv", "--bounding-set", "-ipc_lock"),
                        rig.container(IDLE)));
        rig.status(State.WAITING);
        assertThat(Files.readSymbolicLink(Path.of("/proc/" + gate.pid() + "/exe")).toString()).startsWith("/memfd:");
    }

    @Test
    void withoutCapKillAProgramOfAnotherUserGetsItsStopSignal() throws Exception {
        assumeRoot();
        Process container = rig.start(words(AS_PID_1, WITHOUT_CAP_KILL, rig.container(AS_ANOTHER_USER),
                List.of("trap 'exit 5' TERM; " + IDLE)));
        rig.grant(1, HOUR);
        rig.awaitFile("started");
        signal(gateOf(container), "TERM");
        assertThat(container.waitFor()).isEqualTo(5);
    }

    @Test
    void withoutCapKillTheFuseKillsAProgramOfAnotherUser() throws Exception {
        assumeRoot();
        Process gate = rig
                .start(words(WITHOUT_CAP_KILL, rig.container(AS_ANOTHER_USER), List.of("echo $$ >main; " + IDLE)));
        rig.holdUntil("started");
        signal(gate.pid(), "STOP");
        rig.watchdog("exec sleep 1000");
        eventually().until(() -> rig.hasEnded("main"));
    }

    @Test
    void aProgramThatTheGateMayNotSignalIsReportedAndEndsWithItsContainer() throws Exception {
        assumeRoot();
        // The copy of setpriv may change its user, and the gate may not.
        List<String> unprivileged = List.of("sh", "-c",
                "cp \"$(command -v setpriv)\" su; chmod 4750 su; chown -R 998 gate; exec setpriv --reuid 998 \"$@\"",
                "sh");
        assumeTrue(rig.start(words(unprivileged, List.of("./su", "--reuid", "999", "true"))).waitFor() == 0,
                "needs a temporary folder that allows setuid");
        Process container = rig.start(
                words(AS_PID_1, unprivileged, rig.container("exec ./su --reuid 999 sh -c \"$0\""), List.of(IDLE)));
        rig.holdUntil("started");
        signal(gateOf(container), "TERM");
        eventually().until(() -> rig.grant(1, 300) > 0 && rig.read("log").contains("cannot pass signal 15 on"));

        List<ProcessHandle> processes = container.descendants().toList();
        assertThat(container.waitFor()).isEqualTo(Gate.LEASE_LOST);
        assertThat(processes).noneMatch(ProcessHandle::isAlive);
    }

    @Test
    void aSignalFromInsideTheContainerIsNoStopAndPid1HasTheLog() throws Exception {
        assumeRoot();
        // A shell cannot trap a signal that it inherits as ignored, as under nohup.
        Process container = rig.start(words(List.of("env", "--default-signal=HUP"), AS_PID_1, rig.container(
                "trap 'echo reloaded >>/proc/1/fd/2; exit 0' HUP; kill -HUP 1; while :; do sleep 0.05; done")));
        rig.grant(1, HOUR);
        assertThat(container.waitFor()).isZero();
        assertThat(rig.read("log")).isEqualTo("reloaded");
        assertThat(rig.status(GateStatus::ended).state()).isEqualTo(State.COMPLETED);
    }

    @Test
    void anInitThatInsistsOnPid1IsReportedAndIsPid1AfterTheRestart() throws Exception {
        assumeRoot();
        Files.writeString(rig.folder.resolve("runit"), "#!/bin/sh\n[ $$ = 1 ] || exit 111\n" + IDLE);
        List<String> command = words(AS_PID_1, rig.container("chmod +x runit; exec ./runit"));
        Process first = rig.start(command);
        rig.grant(1, HOUR);
        assertThat(first.waitFor()).isEqualTo(111);
        assertThat(rig.read("log")).contains("runit has failed, probably because it is not PID 1",
                "HIGHLANDER_PID_NAMESPACE=true");

        Process second = rig.start(command);
        rig.holdUntil("started");
        assertThat(second.waitFor()).isEqualTo(Gate.LEASE_LOST);
    }

    private static long gateOf(Process container) {
        return container.children().findFirst().orElseThrow().pid();
    }

    private void assumeRoot() throws Exception {
        assumeTrue(ChildProcesses.start(new ProcessBuilder(words(AS_PID_1, List.of("true")))).waitFor() == 0,
                "needs root");
    }
}

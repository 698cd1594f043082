package dev.highlander.controlplane.node.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.ContainerState;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.host.HostProgram;
import dev.highlander.host.HostProgram.Mode;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A host program that 0.10.0 has started, and that has exited with 0 during the upgrade. It has no gate to report what it
 * left behind, so the node looks for that itself.
 */
@EnabledOnOs(OS.LINUX)
class UngatedExitTest {
    /** Above the kernel's highest PID, so that it names no process and no session. */
    private static final long GONE = 99_999_999;
    private static final Instant START = Instant.parse("2027-03-01T12:00:00Z");

    private final Machine machine = Machines.detected().with(Isolation.NONE, Cgroups.NONE);
    private final List<ProcStat> started = new ArrayList<>();
    private final AttemptDirectory directory;
    private final Supervision supervision;

    UngatedExitTest(@TempDir Path folder) throws IOException {
        directory = new AttemptDirectory(new Attempt(new PodUid(UUID.randomUUID().toString()), "main", 0), folder);
        InstantSource clock = InstantSource.fixed(START.plusSeconds(60));
        PodRecords records = new PodRecords(new PodDirectories(folder.resolve("node")));
        supervision = new Supervision(machine, clock, new HostStops(machine, records, clock, _ -> {}), _ -> {});
    }

    @AfterEach
    void killWhatIsLeft() {
        started.forEach(ProcessTree::kill);
    }

    @Test
    void aProcessThatLeavesADaemonAtItsStartHasGoneToTheBackgroundAndLosesIt() throws Exception {
        ProcStat daemon = startDaemon();

        assertThat(exitMessage(Mode.PROCESS, Duration.ZERO, daemon)).isEqualTo(HostProgram.WENT_TO_BACKGROUND);
        assertThat(ProcStat.alive(daemon.pid(), daemon.start())).isFalse();
    }

    @Test
    void aHookInProgressIsNoDaemon() throws Exception {
        assertThat(exitMessage(Mode.PROCESS, Duration.ZERO, startHook())).isEmpty();
    }

    @Test
    void aLateExitIsNoMoveToTheBackground() throws Exception {
        assertThat(exitMessage(Mode.PROCESS, HostProgram.STARTED_AFTER, startDaemon())).isEmpty();
    }

    @Test
    void aRunDoesNotGoToTheBackground() throws Exception {
        assertThat(exitMessage(Mode.CONCURRENT_RUN, Duration.ZERO, startDaemon())).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"stopping", "interrupted"})
    void aProcessThatWasToldToStopHasNotGoneToTheBackground(String marker) throws Exception {
        directory.create(marker, "");

        assertThat(exitMessage(Mode.PROCESS, Duration.ZERO, startDaemon())).isEmpty();
    }

    private ProcStat startDaemon() throws Exception {
        Process shell = new ProcessBuilder("setsid", "-w", "sh", "-c", "sleep 300 >/dev/null 2>&1 & echo $!").start();
        assertThat(shell.waitFor()).isZero();
        return printedBy(shell);
    }

    /** It stays a child of this process. */
    private ProcStat startHook() throws IOException {
        return printedBy(new ProcessBuilder("setsid", "sh", "-c", "echo $$; exec sleep 300").start());
    }

    private ProcStat printedBy(Process shell) throws IOException {
        try (BufferedReader output = shell.inputReader(StandardCharsets.UTF_8)) {
            ProcStat process = ProcStat.of(Long.parseLong(output.readLine())).orElseThrow();
            started.add(process);
            return process;
        }
    }

    /** Writes the files of 0.10.0 for a command with the session of {@code left}, and finalizes the attempt. */
    private String exitMessage(Mode mode, Duration lasted, ProcStat left) throws Exception {
        directory.create("host", mode.name());
        directory.create("relay", "");
        directory.create("claim", GONE + " 0 " + GONE + " " + machine.boot());
        directory.create("pid", left.session() + " " + left.start() + " end\n");
        directory.create("exit", "0 end\n");
        Files.setLastModifiedTime(directory.file("pid"), FileTime.from(START));
        Files.setLastModifiedTime(directory.file("exit"), FileTime.from(START.plus(lasted)));

        supervision.settle(directory, new OutputCollector(directory, _ -> {}, Optional.empty()));
        return ((ContainerState.Exited) directory.state()).message();
    }
}

package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.guard.agent.AgentProbeFiles;
import dev.highlander.guard.agent.PodLayout;
import dev.highlander.guard.gate.Gate;
import dev.highlander.guard.gate.GateFiles;
import dev.highlander.guard.gate.GateStatus;
import dev.highlander.guard.gate.GateStatus.State;
import dev.highlander.guard.gate.GateTools;
import dev.highlander.guard.gate.Grant;
import dev.highlander.guard.internal.NativeGate;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A release's gate and probes share their files with the working tree's agent and watchdog, as after a restart of the agent's container with a newer image. */
@Tag("integration")
class GateUpgradeTest {
    private static final long EPOCH = 42;
    /** An hour, in the gate's hundredths of a second. */
    private static final long LONG_GRANT = 360_000;
    private static final String PROGRAM = "echo started $HIGHLANDER_EPOCH as $$.; exec sleep 1800";

    private final Path directory;
    private final Path releasedGate;
    private final GateFiles files;
    private final AgentProbeFiles probeFiles;

    GateUpgradeTest(@TempDir Path directory) throws IOException, InterruptedException {
        Path grantVolume = Files.createDirectory(directory.resolve("agent"));
        Path statusVolume = Files.createDirectory(directory.resolve("gate"));
        this.directory = directory;
        this.releasedGate = Release.LATEST.build().classes().getFirst().resolve(ReleaseCache.GATE);
        this.files = new GateFiles(grantVolume.resolve("grant"), statusVolume.resolve("status"));
        this.probeFiles = new AgentProbeFiles(grantVolume, statusVolume);
    }

    @BeforeAll
    static void requireGate() {
        assumeTrue(NativeGate.isBuilt(), NativeGate.NOT_BUILT);
    }

    @Test
    void aGrantStartsTheProgramAndAnotherStopsIt() throws Exception {
        try (Child gate = startGate(PROGRAM)) {
            GateStatus waiting = grant();
            assertThat(gate.awaitOutput("started (\\d+) ")).isEqualTo(Long.toString(EPOCH));
            assertThat(awaitState(State.RUNNING)).extracting(GateStatus::epoch, GateStatus::liveness)
                    .containsExactly(EPOCH, GateStatus.Liveness.ALIVE);

            files.grant(new Grant(waiting.id(), EPOCH, waiting.clock() + LONG_GRANT, true));

            assertThat(gate.awaitExit()).isEqualTo(Gate.LEASE_LOST);
            assertThat(awaitState(State.DONE).liveness()).isEqualTo(GateStatus.Liveness.DEAD);
        }
    }

    @Test
    void anOrderToKillEndsAProgramThatIgnoresSigterm() throws Exception {
        String ignoresStop = "trap '' TERM; " + PROGRAM;
        try (Child gate = start("gate", releasedGate, "run", "--grant", files.grantFile(), "--status",
                files.statusFile(), "--warning", 150, "--grace", 0, "--", "sh", "-c", ignoresStop)) {
            String id = grant().id();
            assertThat(gate.awaitOutput("started (\\d+) ")).isEqualTo(Long.toString(EPOCH));

            files.kill(id, EPOCH);
            assertThat(gate.awaitExit()).isEqualTo(Gate.LEASE_LOST);
        }
    }

    @Test
    void aSkippedProgramDoesNotStart() throws Exception {
        try (Child gate = startGate(PROGRAM)) {
            files.skip(awaitState(State.WAITING).id());

            gate.awaitSuccess();
            assertThat(gate.output()).doesNotContainPattern("started \\d+ ");
        }
    }

    @Test
    void aCompletionIsReported() throws Exception {
        try (Child gate = startGate("exit 0")) {
            grant();

            gate.awaitSuccess();
            assertThat(awaitState(State.COMPLETED).flags()).isEmpty();
        }
    }

    @Test
    void aFailureIsReported() throws Exception {
        try (Child gate = startGate("exit 3")) {
            grant();

            assertThat(gate.awaitExit()).isEqualTo(3);
            assertThat(awaitState(State.DONE).flags()).containsExactly(GateStatus.Flag.FAILED);
        }
    }

    @Test
    void probesRecordReadinessAndFailForAHandOver() throws Exception {
        // Since 0.4.0, no pod is ready before its agent has started.
        Files.createFile(files.grantFile().resolveSibling(PodLayout.AGENT_STARTED.getFileName()));
        try (Child _ = startGate(PROGRAM)) {
            String id = grant().id();
            awaitState(State.RUNNING);
            assertThat(probeFiles.hasBeenReady(id)).isFalse();
            assertThat(probe("readiness")).isZero();
            assertThat(probeFiles.hasBeenReady(id)).isTrue();

            assertThat(probe("liveness")).isZero();
            probeFiles.failLiveness(id);
            assertThat(probe("liveness")).isOne();
        }
    }

    @Test
    void theWatchdogKillsTheProgramOfAPausedGate() throws Exception {
        GateTools current = new GateTools(Files.createDirectory(directory.resolve("bin")));
        current.install();
        try (Child gate = startGate(PROGRAM)) {
            GateStatus waiting = grant();
            Path program = Path.of("/proc", gate.awaitOutput(" as (\\d+)\\."), "stat");
            awaitState(State.RUNNING);
            signal("STOP", gate);
            try {
                files.grant(new Grant(waiting.id(), EPOCH, waiting.clock(), false));
                try (Child _ = start("watchdog", current.program(), "watchdog", "--grant", files.grantFile(),
                        "--status", files.statusFile(), "--", "sleep", 1800)) {
                    // It stays a zombie, because its parent is paused.
                    await().atMost(Stores.TIMEOUT).untilAsserted(() -> assertThat(program).content().contains(") Z "));
                }
            } finally {
                signal("CONT", gate);
            }
        }
    }

    private Child startGate(String script) throws IOException {
        return start("gate", Stream.of(Stream.of(releasedGate.toString(), "run"),
                files.options(Duration.ofSeconds(15), Duration.ofSeconds(5)).stream(),
                Stream.of("--", "sh", "-c", script)).flatMap(words -> words).toArray());
    }

    /** Returns the report of the waiting gate. */
    private GateStatus grant() throws IOException {
        GateStatus waiting = awaitState(State.WAITING);
        files.grant(new Grant(waiting.id(), EPOCH, waiting.clock() + LONG_GRANT, false));
        return waiting;
    }

    private GateStatus awaitState(State state) {
        return await().atMost(Stores.TIMEOUT).pollInterval(Duration.ofMillis(10))
                .until(() -> files.status().filter(status -> status.state() == state), Optional::isPresent)
                .orElseThrow();
    }

    private int probe(String kind) throws IOException, InterruptedException {
        try (Child probe = start("probe", releasedGate, "probe", files.statusFile(), kind, 0, 60, "exec", "true")) {
            return probe.awaitExit();
        }
    }

    private void signal(String name, Child child) throws IOException, InterruptedException {
        try (Child kill = start("kill", "sh", "-c", "kill -" + name + " " + child.pid())) {
            kill.awaitSuccess();
        }
    }

    private Child start(String name, Object... command) throws IOException {
        return Child.start(new ProcessBuilder(Stream.of(command).map(String::valueOf).toList()),
                directory.resolve(name + ".log"));
    }
}

package dev.highlander.controlplane.node.runtime.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.node.runtime.Attempt;
import dev.highlander.controlplane.node.runtime.Launch;
import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.controlplane.node.runtime.StartRefused;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Real supervisors whose reports are lost. A refusal tells the node that the command has not run, and may be tried again. */
@EnabledOnOs(OS.LINUX)
@Timeout(120)
class AttemptStarterTest {

    private final Machine machine = Machines.detected().with(Isolation.NONE, Cgroups.NONE);
    private final Attempt first = new Attempt(new PodUid(UUID.randomUUID().toString()), "main", 0);
    private final Path starts;
    private final PodDirectories directories;
    private final Supervision supervision;
    @AutoClose
    private final AttemptWatch watch;

    AttemptStarterTest(@TempDir Path folder) throws IOException {
        starts = folder.resolve("starts");
        directories = new PodDirectories(folder.resolve("node"));
        InstantSource clock = InstantSource.system();
        supervision = new Supervision(machine, clock,
                new HostStops(machine, new PodRecords(directories), clock, _ -> {}), _ -> {});
        watch = new AttemptWatch(folder.getFileSystem().newWatchService(), supervision, _ -> {}, Optional.empty(),
                _ -> {});
    }

    @AfterEach
    void kill() throws Exception {
        for (AttemptDirectory attempt : attempts()) {
            supervision.kill(attempt, watch.watch(attempt));
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "EXITED"})
    void aCommandThatHasStartedWithoutAReportIsEndedAndCountsAsAnAttempt(Launcher.Report report) throws Exception {
        start(first, true, report);

        assertThat(attempts()).singleElement().matches(AttemptDirectory::ended);
        assertThatThrownBy(() -> start(first, true, Launcher.Report.OK)).hasMessageContaining("was started before");
        assertThat(Files.readAllLines(starts)).hasSize(1);
    }

    @ParameterizedTest
    @EnumSource(names = {"NONE", "EXITED"})
    void aSupervisorThatHasClaimedNothingIsARefusalAndLeavesNoAttempt(Launcher.Report report) throws Exception {
        assertThatThrownBy(() -> start(first, false, report)).isInstanceOf(StartRefused.class);
        assertThat(attempts()).isEmpty();

        start(first, true, Launcher.Report.OK);
        assertThat(Files.readAllLines(starts)).hasSize(1);
    }

    /** The claim names another boot, so that nothing is signalled. */
    @ParameterizedTest
    @CsvSource({"NONE, '', false", "EXITED, '', true", "EXITED, 125 end, true", "EXITED, 0 end, false"})
    void aSupervisorThatHasClaimedCountsAsAnAttemptUnlessItHasFailedBeforeTheCommand(Launcher.Report report,
            String exit, boolean refused) throws IOException {
        Launcher launcher = new Launcher(machine, directories, Optional.empty()) {
            @Override
            Report spawn(AttemptDirectory directory, Launch launch) throws IOException {
                directory.create("claim", "0 0 0 another-boot");
                Files.writeString(directory.file("exit"), exit);
                return report;
            }
        };

        Throwable failure = catchThrowable(() -> new AttemptStarter(directories, launcher, watch, supervision)
                .start(launch(first), Optional.empty()));

        assertThat(failure instanceof StartRefused).as("%s", failure).isEqualTo(refused);
        assertThat(attempts()).hasSize(refused ? 0 : 1).allMatch(AttemptDirectory::ended);
    }

    @Test
    void aLateSupervisorRunsNothingOnceItsClaimIsVoid() throws Exception {
        Launcher launcher = new Launcher(machine, directories, Optional.empty());
        AttemptDirectory directory = launcher.prepare(launch(first));

        assertThat(directory.voidClaim()).isTrue();

        assertThat(launcher.spawn(directory, launch(first))).isEqualTo(Launcher.Report.EXITED);
        assertThat(starts).doesNotExist();
    }

    @Test
    void theNextAttemptStartsOnlyAfterTheResultOfTheLast() throws Exception {
        Attempt second = new Attempt(first.pod(), "main", 1);
        start(first, true, Launcher.Report.OK);

        assertThatThrownBy(() -> start(second, true, Launcher.Report.OK)).hasMessageContaining("has not ended");

        kill();
        start(second, true, Launcher.Report.OK);
        assertThat(attempts()).map(AttemptDirectory::attempt).containsExactly(first, second);
    }

    private void start(Attempt attempt, boolean spawns, Launcher.Report report) throws Exception {
        Launcher launcher = new Launcher(machine, directories, Optional.empty()) {
            @Override
            Report spawn(AttemptDirectory directory, Launch launch)
                    throws StartRefused, IOException, InterruptedException {
                if (spawns) {
                    assertThat(super.spawn(directory, launch)).isEqualTo(Report.OK);
                    await().atMost(Duration.ofMinutes(1))
                            .until(() -> Files.exists(starts) && Files.readAllLines(starts).size() > attempt.number());
                }
                return report;
            }
        };
        new AttemptStarter(directories, launcher, watch, supervision).start(launch(attempt), Optional.empty());
    }

    private Launch launch(Attempt attempt) {
        return new LaunchBuilder(attempt, List.of("sh", "-c", "echo >>\"$0\"; exec sleep 60", starts.toString()))
                .build();
    }

    private List<AttemptDirectory> attempts() throws IOException {
        return directories.attempts(first.pod()).getOrDefault("main", List.of());
    }
}

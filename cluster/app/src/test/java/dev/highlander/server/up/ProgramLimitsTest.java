package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.server.up.RunningWorld.Printed;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Timeout(300)
class ProgramLimitsTest {
    private static final String LIMIT = "Too many host programs (the limit is 2; raise it with --max-programs)";

    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void aWorkerPastTheLimitWaitsAndNamesItWhileAJobRuns() throws IOException {
        Path config = config(
                """
                        workloads:
                          processes:
                            - {name: worker, copies: 3, workingDir: FOLDER, command: [sh, -c, 'echo >>started; exec sleep 7131']}
                          cronJobs:
                            - {name: job, schedule: '@manual', command: ['true']}
                        """);
        try (ChildUp up = ChildUp.start(folder.resolve("log"), Map.of(), List.of(), "--config", config.toString(),
                "--data-dir", folder.resolve("data").toString(), "--max-programs", "2").awaitAnnounced()) {
            await().untilAsserted(() -> assertThat(up.json("api/workloads").toString()).contains(LIMIT));

            Printed run = RunningWorld.command("run", "job", "--wait", "--url", up.console().toString());

            assertThat(run.code()).as(run.err()).isZero();
            await().untilAsserted(() -> assertThat(folder.resolve("started")).content().hasSize(2));
        }
    }

    @Test
    void validateCountsWhatOneServerMayGet() throws IOException {
        String file = config("""
                workloads:
                  processes:
                    - {name: first, copies: 2, server: one, command: [worker]}
                    - {name: second, server: two, command: [worker]}
                    - {name: roaming, failover: true, server: one, command: [worker]}
                    - {name: idle, suspend: true, command: [worker]}
                    - {name: container, image: busybox, command: [worker]}
                  cronJobs:
                    - {name: job, schedule: '@daily', command: [job]}
                """).toString();

        Printed past = RunningWorld.command("validate", file, "--max-programs", "2");
        assertThat(past.code()).as(past.err()).isZero();
        assertThat(past.err()).contains("server one may get 4 programs at once, 3 of them workers")
                .containsOnlyOnce(LIMIT);
        assertThat(RunningWorld.command("validate", file, "--max-programs", "3").err()).doesNotContain("Too many");
        assertThat(RunningWorld.command("validate", file, "--max-failover-programs", "0").err())
                .contains("--max-failover-programs 0: expected 1 to 100000");
    }

    private Path config(String text) throws IOException {
        return Files.writeString(folder.resolve("up.yaml"), text.replace("FOLDER", folder.toString()));
    }
}

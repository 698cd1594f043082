package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What {@code up} prints about host programs that do not simply succeed. */
@Tag("long")
class HostLinesTest {
    private static final String CONFIG = """
            workloads:
              processes:
                - {name: edited, command: [sleep, '%s']}
                - {name: crashing, command: [sh, -c, 'exit 4'], maxRestarts: 0}
              cronJobs:
                - {name: bad-job, schedule: '@manual', command: [sh, -c, 'exit 3'], backoffLimit: 1, retryDelay: 1s}
                - {name: slow-job, schedule: '@manual', command: [sleep, '600'], activeDeadlineSeconds: 2}
                - {name: far-job, schedule: '@manual', command: ['true'], server: far}
            """;

    @Test
    void failuresAndStopsNameWorkloadsAndRunsInsteadOfPodsAndJobs(@TempDir Path folder) throws Exception {
        try (RunningWorld world = RunningWorld.start(folder, CONFIG.formatted("600"))) {
            awaitLine(world, "AttemptFailed +process default/crashing +main exited with code 4");

            await().until(() -> world.cli("run", "bad-job").code() == 0);
            awaitLine(world, "AttemptFailed +cronjob default/bad-job +run bad-job-\\w{5}: main exited with code 3");
            awaitLine(world, "Created +cronjob default/bad-job +run bad-job-\\w{5}: the previous attempt failed");
            awaitLine(world, "LastRunFailed +cronjob default/bad-job +its last run, bad-job-\\w{5}, did not succeed");

            await().until(() -> world.cli("run", "slow-job").code() == 0);
            awaitLine(world, "DeadlineExceeded +cronjob default/slow-job +run slow-job-\\w{5}: it did not end within");
            awaitLine(world, "Stopping +cronjob default/slow-job +run slow-job-\\w{5}: stopping the program");

            await().until(() -> world.cli("run", "far-job").code() == 0);
            awaitLine(world,
                    "cronjob default/far-job +run far-job-\\w{5}: .*it waits for server far, which is unknown");

            awaitLine(world, "Started +process default/edited");
            Files.writeString(folder.resolve("config.yaml"), CONFIG.formatted("700"));
            awaitLine(world, "Interrupted +process default/edited +the program was stopped");

            assertThat(world.said()).doesNotContain("Job ", "Pod default", "BackoffLimitExceeded", "FailedScheduling")
                    .doesNotContainPattern("pod (crashing|bad-job|was deleted)");
            assertThat(world.cli("events").out()).contains("created the job", "cronjob default/slow-job")
                    .doesNotContain("Job ", "Pod ", "pod:", "container");
        }
    }

    private static void awaitLine(RunningWorld world, String pattern) {
        await().untilAsserted(() -> assertThat(world.said()).containsPattern(pattern));
    }
}

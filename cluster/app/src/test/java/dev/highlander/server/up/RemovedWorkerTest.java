package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class RemovedWorkerTest {
    @Test
    void removedWorkerIsListedAndBlocksRunsUntilStopped(@TempDir Path folder) throws Exception {
        Path busy = folder.resolve("busy");
        try (RunningWorld world = RunningWorld.start(folder, """
                workloads:
                  processes:
                    - name: worker
                      terminationGracePeriod: 2m
                      command: [sh, -c, 'trap "" TERM; touch %1$s; while [ -e %1$s ]; do sleep 0.2; done']
                """.formatted(busy))) {
            await().until(() -> Files.exists(busy));
            Files.writeString(folder.resolve("config.yaml"),
                    "workloads: {cronJobs: [{name: job, schedule: '@yearly', command: ['true']}]}\n");

            await().untilAsserted(() -> assertThat(world.cli("workloads").out())
                    .containsPattern("worker +process +Stopping")
                    .containsPattern("job .* waits until .*default/worker"));
            assertThat(world.cli("describe", "worker").out()).contains("waits until its programs have ended");
            assertThat(world.cli("run", "job").err()).contains("cannot run until", "highlander describe job");
            assertThat(world.cli("describe", "job").out()).contains("default/worker");

            Files.delete(busy);
            await().untilAsserted(
                    () -> assertThat(world.cli("workloads").out()).contains("Scheduled").doesNotContain("worker"));
        }
    }
}

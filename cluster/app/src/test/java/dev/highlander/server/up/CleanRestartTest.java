package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What the status says after {@code up} was stopped and started again, with nothing else changed. */
@Tag("integration")
@Timeout(600)
class CleanRestartTest {
    private static final List<String> WORKERS = List.of("replaced", "in-place");
    private static final List<String> IDLE = List.of("job", "suspended", "completed");

    private final Path folder;

    CleanRestartTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        Files.writeString(folder.resolve("up.yaml"), """
                workloads:
                  processes:
                    - {name: replaced, command: [sleep, '900']}
                    - {name: in-place, restartPolicy: Always, command: [sleep, '900']}
                    - {name: suspended, suspend: true, command: [sleep, '900']}
                    - {name: completed, command: ['true']}
                  cronJobs:
                    - {name: job, schedule: '@manual', command: ['true']}
                """);
    }

    @Test
    void itCountsAsNoRestartLeavesNoErrorAndChangesNoIdleWorkload() throws Exception {
        List<String> changed;
        List<String> pids;
        try (ChildUp up = start("first")) {
            pids = awaitWorkers(up, List.of());
            await().atMost(ChildUp.TIMEOUT).until(() -> fields(up, IDLE, "/phase"),
                    List.of("Scheduled", "Suspended", "Completed")::equals);
            changed = fields(up, IDLE, "/lastTransition");
            up.terminate();
        }
        try (ChildUp up = start("second")) {
            pids = awaitWorkers(up, pids);

            assertThat(fields(up, WORKERS, "/restarts")).containsOnly("0");
            assertThat(fields(up, WORKERS, "/lastError")).containsOnly("");
            assertThat(fields(up, IDLE, "/lastTransition")).isEqualTo(changed).doesNotContain("");
            assertThat(up.said()).doesNotContain("warning", "pod ", "its node");

            pids.forEach(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow().destroyForcibly());
            awaitWorkers(up, pids);
            assertThat(fields(up, WORKERS, "/restarts")).as("a crash counts").containsOnly("1");
        }
    }

    private ChildUp start(String log) throws IOException {
        return ChildUp.start(folder.resolve(log), Map.of(), List.of(), "--config", folder.resolve("up.yaml").toString(),
                "--data-dir", folder.resolve("data").toString()).awaitAnnounced();
    }

    /** Waits until each worker is healthy with a process other than these, and returns their PIDs. */
    private static List<String> awaitWorkers(ChildUp up, List<String> former) {
        List<String> pids = await().atMost(ChildUp.TIMEOUT).until(() -> fields(up, WORKERS, "/details/pid"),
                found -> !found.contains("") && Collections.disjoint(found, former));
        await().atMost(ChildUp.TIMEOUT).until(() -> !fields(up, WORKERS, "/healthy").contains("false"));
        return pids;
    }

    private static List<String> fields(ChildUp up, List<String> workloads, String pointer) {
        return workloads.stream().map(name -> up.json("api/workloads/" + name).at("/data" + pointer).asText()).toList();
    }
}

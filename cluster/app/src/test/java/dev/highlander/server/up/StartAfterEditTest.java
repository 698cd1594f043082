package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code up} is stopped, its file is edited, and it is started again. The programs note each of their starts. */
@Tag("integration")
@Timeout(600)
class StartAfterEditTest {
    private final Path folder;
    private final Path starts;

    StartAfterEditTest(@TempDir Path folder) {
        this.folder = folder;
        this.starts = folder.resolve("starts");
    }

    @Test
    void onlyTheEditedFilesProgramsStart() throws Exception {
        editAndStartAgain("1");
    }

    @Test
    @Tag("long")
    void onlyTheEditedFilesProgramsStartWithTwoControllers() throws Exception {
        editAndStartAgain("2");
    }

    private void editAndStartAgain(String controllers) throws Exception {
        try (ChildUp up = start(controllers, "v1", program("removed", "v1") + "}")) {
            awaitStarts("kept-v1", "removed-v1", "worker-v1", "service-v1", "set-v1");
            up.terminate();
        }
        Files.delete(starts);

        try (ChildUp up = start(controllers, "v2", ""); KubernetesClient client = up.client()) {
            awaitStarts("kept-v1", "worker-v2", "service-v2", "set-v2");
            await().until(() -> client.pods().inNamespace("default").withName("removed-pod").get() == null);
            assertThat(Files.readAllLines(starts)).hasSize(4);
            assertThat(client.pods().inNamespace("default").withName("kept-pod").require().getStatus()
                    .getContainerStatuses().getFirst().getRestartCount()).as("only the restart after the stop").isOne();
        }
    }

    private ChildUp start(String controllers, String release, String more) throws IOException {
        Path config = Files.writeString(folder.resolve("up.yaml"), """
                workloads:
                  processes: [%s}, %s}, %s]
                  services: [%s}]
                  persistentSets: [%s}]
                """.formatted(program("kept", "v1"), program("worker", release), more,
                program("service", release) + ", image: none", program("set", release) + ", image: none"));
        return ChildUp
                .start(folder.resolve("up-" + release + ".log"), Map.of(), List.of(), "--config", config.toString(),
                        "--data-dir", folder.resolve("data").toString(), "--controllers", controllers)
                .awaitAnnounced();
    }

    private String program(String name, String release) {
        return "{name: %s, restartPolicy: Always, command: [sh, -c, 'echo %s-%s >>%s; exec sleep 900']".formatted(name,
                name, release, starts);
    }

    private void awaitStarts(String... expected) {
        await().atMost(ChildUp.TIMEOUT).ignoreException(NoSuchFileException.class)
                .untilAsserted(() -> assertThat(Files.readAllLines(starts)).contains(expected));
    }
}

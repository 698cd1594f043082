package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.highlander.guard.internal.NativeGate;
import dev.highlander.host.StartProblem;
import dev.highlander.testsupport.server.PostgresServer;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Starts that fail for one workload, on a server that can start others. */
@Tag("integration")
@Timeout(600)
class WorkloadFaultsTest {
    @Test
    void aRefusedLimitFailsItsRunButNotTheServerWhoseDataIsInAPrivateFolder(@TempDir Path folder) throws Exception {
        assumeTrue(NativeGate.isBuilt(), NativeGate.NOT_BUILT);
        assumeTrue(Files.isWritable(Path.of("/run")), "needs root");
        Path home = Files.createDirectory(folder.resolve("home"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        Files.setAttribute(home, "unix:uid", 1);
        Path config = Files.writeString(folder.resolve("up.yaml"), """
                storageType: memory
                workloads:
                  cronJobs:
                    - {name: guarded, schedule: "@yearly", failover: true, command: ["true"]}
                    - {name: limited, schedule: "@yearly", resources: {cpuLimit: "500000000"}, command: ["true"]}
                """);
        try (PostgresServer postgres = PostgresServer.start();
                ChildUp up = ChildUp.start(folder.resolve("up.log"), Map.of(), List.of(), "--config", config.toString(),
                        "--data-dir", home.resolve("data").toString(), "--store",
                        "postgres://postgres@127.0.0.1:" + postgres.port() + "/postgres").awaitAnnounced();
                KubernetesClient client = up.client()) {
            await().atMost(ChildUp.TIMEOUT).until(() -> client.batch().v1().cronjobs().list().getItems().size() == 2);

            RunningWorld.Printed limited = run(up, "limited");
            assertThat(limited.code()).as(limited.toString()).isOne();
            assertThat(limited.err()).contains("the kernel refuses its limits", "cpuLimit");
            assertThat(run(up, "guarded").code()).isZero();
            assertThat(client.nodes().list().getItems()).map(StartProblem::of).containsExactly("");
        }
    }

    private static RunningWorld.Printed run(ChildUp up, String job) {
        return RunningWorld.command("run", job, "--wait", "--port", Integer.toString(up.console().getPort()));
    }
}

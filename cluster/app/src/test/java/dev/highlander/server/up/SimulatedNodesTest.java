package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a chart needs of {@code up --simulated-nodes}. */
@Tag("long")
class SimulatedNodesTest {
    @Test
    void jobsEndClaimsAreBoundAndPodsHaveUsageAndALog(@TempDir Path folder) throws Exception {
        Path config = Files.writeString(folder.resolve("config.yaml"), "storageType: memory\n");
        try (ChildUp up = ChildUp.start(folder.resolve("output"), Map.of(), List.of(), "--simulated-nodes", "1",
                "--simulated-jobs", "100ms", "--config", config.toString(), "--data-dir",
                folder.resolve("data").toString()).awaitAnnounced(); KubernetesClient client = up.client()) {
            client.resourceList("""
                    apiVersion: batch/v1
                    kind: Job
                    metadata: {name: hook}
                    spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}
                    ---
                    apiVersion: v1
                    kind: PersistentVolumeClaim
                    metadata: {name: data}
                    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
                    ---
                    apiVersion: v1
                    kind: Pod
                    metadata: {name: db}
                    spec:
                      containers: [{name: c, image: i, resources: {requests: {memory: 100Mi}}}]
                      volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]
                    """).inNamespace("default").create();
            var db = client.pods().inNamespace("default").withName("db");

            await().atMost(Duration.ofMinutes(2)).untilAsserted(() -> {
                assertThat(client.batch().v1().jobs().inNamespace("default").withName("hook").require().getStatus()
                        .getSucceeded()).isEqualTo(1);
                assertThat(db.require().getStatus().getPhase()).isEqualTo("Running");
            });
            assertThat(db.getLog()).isEqualTo("node simulated-0 is simulated and runs no process\n");
            assertThat(client.top().pods().metrics("default", "db").getContainers().getFirst().getUsage())
                    .containsEntry("memory", new Quantity("50Mi"));
        }
    }
}

package dev.highlander.server.up;

import static dev.highlander.testsupport.Waits.awaitLong;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.PodResource;
import java.nio.file.Path;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The controller of {@code up} has no fence in the cluster, by which others tell a restored epoch from a newer leader's. */
@Tag("integration")
class RestoreTest {
    private static final String WORKLOAD = """
            apiVersion: highlander.plexobject.io/v1
            kind: %s
            metadata: {name: %s, namespace: default, annotations: {%s}}
            spec: {image: none, terminationGracePeriod: 1s, command: [sleep, '1000']%s}
            """;

    @Test
    void resourcesAndPodsWithHigherEpochsRun(@TempDir Path folder) throws Exception {
        try (RunningWorld world = RunningWorld.start(folder, "workloads: {}")) {
            KubernetesClient client = world.kubectl();
            client.resource(WORKLOAD.formatted("WorkloadService", "s", Marks.EPOCH + ": '5'", ", replicas: 1"))
                    .create();
            awaitLong().until(() -> world.workload("s").path("healthy").asBoolean());

            String process = WORKLOAD.formatted("WorkloadProcess", "p", "", "");
            client.resource(process).create();
            PodResource pod = client.pods().inNamespace("default").withName("p-pod");
            Pod saved = awaitLong().until(pod::get, Objects::nonNull);
            client.resource(process).delete();
            awaitLong().until(() -> client.resource(process).get() == null && pod.get() == null);

            Pod restored = client.resource(new PodBuilder().withSpec(saved.getSpec())
                    .withMetadata(new ObjectMetaBuilder().withNamespace("default").withName("p-pod")
                            .withLabels(saved.getMetadata().getLabels()).addToLabels("velero.io/restore-name", "r")
                            .withAnnotations(saved.getMetadata().getAnnotations()).addToAnnotations(Marks.EPOCH, "50")
                            .build())
                    .build()).create();
            client.resource(WORKLOAD.formatted("WorkloadProcess", "p", Marks.EPOCH + ": '50'", "")).create();
            awaitLong().until(() -> !pod.require().getMetadata().getOwnerReferences().isEmpty());
            assertThat(pod.require().getMetadata().getUid()).isEqualTo(restored.getMetadata().getUid());
            assertThat(Long.parseLong(pod.require().getMetadata().getAnnotations().get(Marks.EPOCH))).isGreaterThan(50);
        }
    }
}

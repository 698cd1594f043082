package dev.highlander.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.highlander.app.Main;
import dev.highlander.testsupport.server.PostgresServer;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.Config;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The latest release may implement an older Kubernetes. Its pods keep running while an API server of each version serves one store, under the controllers
 * and the node of either, and while unchanged manifests are applied through both.
 */
@Tag("long")
class KubernetesUpgradeTest {
    private static final String POD_SPEC = """
            terminationGracePeriodSeconds: 1, resources: {limits: {memory: 64Mi}},
              volumes: [{name: scratch, ephemeral: {volumeClaimTemplate: {spec: $CLAIM}}}],
              containers: [{name: c, image: i, command: [sleep, '1800']}]""";
    private static final String OBJECTS = """
            ---
            {apiVersion: apps/v1, kind: Deployment, metadata: {name: web}, spec: {selector: {matchLabels: {app: web}},
              template: {metadata: {labels: {app: web}}, spec: {$POD}}}}
            ---
            {apiVersion: apps/v1, kind: DaemonSet, metadata: {name: agent}, spec: {selector: {matchLabels: {app: agent}},
              template: {metadata: {labels: {app: agent}}, spec: {$POD}}}}
            ---
            {apiVersion: apps/v1, kind: StatefulSet, metadata: {name: db}, spec: {serviceName: db, selector: {matchLabels: {app: db}},
              template: {metadata: {labels: {app: db}}, spec: {$POD}}, volumeClaimTemplates: [{metadata: {name: data}, spec: $CLAIM}]}}
            ---
            {apiVersion: batch/v1, kind: Job, metadata: {name: batch}, spec: {template: {spec: {restartPolicy: Never, $POD}}}}
            ---
            {apiVersion: v1, kind: Pod, metadata: {name: bare}, spec: {automountServiceAccountToken: false, $POD}}
            ---
            {apiVersion: highlander.plexobject.io/v1, kind: WorkloadProcess, metadata: {name: worker}, spec: {template: {spec: {
              hostnameOverride: licensed, containers: [{name: main, image: i, command: [sleep, "1800"]}]}}}}
            """
            .replace("$POD", POD_SPEC)
            .replace("$CLAIM", "{accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}");
    private static final int PODS = 6;

    private final Path directory;
    private final Cluster cluster;
    private int round;

    KubernetesUpgradeTest(@TempDir Path directory) throws IOException {
        this.directory = directory;
        this.cluster = new Cluster(directory);
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void noPodRestarts() throws Exception {
        Build released = Release.LATEST.build();
        Files.writeString(cluster.config(), "storageType: lease");
        try (PostgresServer postgres = PostgresServer.start()) {
            String store = "postgres://postgres@127.0.0.1:" + postgres.port() + "/postgres";
            try (Child old = cluster.up(released, "--store", store); KubernetesClient client = cluster.client()) {
                await().atMost(Child.TIMEOUT).ignoreExceptions()
                        .until(() -> !client.resourceList(OBJECTS).serverSideApply().isEmpty());
                await().atMost(Child.TIMEOUT).untilAsserted(() -> assertThat(client.pods().list().getItems())
                        .hasSize(PODS).allMatch(pod -> pod.getStatus().getPhase().equals("Running")));
                List<String> before = podsAndRevisions(client);

                applyThroughBoth(client, Build.current(), store);
                assertThat(podsAndRevisions(client)).isEqualTo(before);

                old.kill(); // the containers keep running
                try (Child up = cluster.up(Build.current(), "--store", store)) {
                    applyThroughBoth(client, released, store);
                    assertThat(podsAndRevisions(client)).as(up::output).isEqualTo(before);
                    assertThat(client.v1().events().list().getItems())
                            .noneMatch(event -> event.getReason().equals("ResizeError"));
                }
            }
        }
    }

    private void applyThroughBoth(KubernetesClient first, Build build, String store) throws IOException {
        Path data = Files.createTempDirectory(directory, "second-");
        try (Child server = build.start(data.resolve("log"), Main.class, "apiserver", "--store", store, "--data-dir",
                data, "--pki", cluster.data().resolve("pki"), "--api-port", 0, "--service-cluster-ip-range",
                Cluster.SERVICE_RANGE)) {
            server.awaitOutput("(/kubeconfig)");
            try (KubernetesClient second = new KubernetesClientBuilder()
                    .withConfig(Config.fromKubeconfig(data.resolve("kubeconfig").toFile())).build()) {
                List.of(second, first, second).forEach(this::applyUnchanged);
            }
        }
    }

    private void applyUnchanged(KubernetesClient client) {
        round++;
        for (var resource : client.resourceList(OBJECTS).resources().toList()) {
            Long generation = resource.get().getMetadata().getGeneration();
            assertThat(resource.serverSideApply().getMetadata().getGeneration()).as(resource.item().getKind())
                    .isEqualTo(generation);
            // Makes this server write the object, for the other one to read.
            resource.patch(PatchContext.of(PatchType.JSON_MERGE),
                    "{\"metadata\":{\"labels\":{\"round\":\"" + round + "\"}}}");
            if (resource.item().getApiVersion().equals("apps/v1")) {
                // A new generation shows when the controller has compared the template with its revisions.
                long next = resource
                        .patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"minReadySeconds\":" + round + "}}")
                        .getMetadata().getGeneration();
                await().atMost(Child.TIMEOUT)
                        .until(() -> client.getKubernetesSerialization().convertValue(resource.get(), JsonNode.class)
                                .at("/status/observedGeneration").asLong() >= next);
            }
        }
    }

    private static List<String> podsAndRevisions(KubernetesClient client) {
        List<String> all = new ArrayList<>();
        for (Pod pod : client.pods().list().getItems()) {
            var container = pod.getStatus().getContainerStatuses().getFirst();
            all.add(String.join(" ", pod.getMetadata().getName(), pod.getMetadata().getUid(),
                    "deleted=" + pod.isMarkedForDeletion(), container.getContainerID(),
                    container.getState().toString()));
        }
        client.apps().replicaSets().list().getItems().forEach(set -> all.add(set.getMetadata().getName()));
        client.apps().controllerRevisions().list().getItems()
                .forEach(revision -> all.add(revision.getMetadata().getName()));
        return all;
    }
}

package dev.highlander.controlplane.conformance;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import dev.highlander.controlplane.controllers.Controllers;
import dev.highlander.controlplane.controllers.volume.LocalVolumes;
import dev.highlander.controlplane.node.NodeAgent;
import dev.highlander.controlplane.node.NodeOptions;
import dev.highlander.controlplane.node.runtime.process.ProcessRuntime;
import dev.highlander.controlplane.scheduler.Scheduler;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Pods that are real processes keep their data: API server, scheduler, controllers, a node and its directories together. */
@Tag("long")
class StatefulDataTest {
    private static final String NODE = "here";
    /** The variable holds the volume's path on machines that do not allow mount namespaces. */
    private static final String SCRIPT = "echo life >> ${HIGHLANDER_MOUNT_DATA:-/data}/lives; sleep 1000";

    @Test
    void dataSurvivesPodAndIsDeletedWithSetByRetentionPolicy(@TempDir Path directory) throws Exception {
        InstantSource clock = InstantSource.system();
        try (SystemTime time = new SystemTime("stateful-data-test");
                TestCluster api = TestCluster.start();
                Controllers _ = Controllers.start(api.client(), Controllers.Options.DEFAULT.withRootCa("pem"), time,
                        clock);
                Scheduler _ = Scheduler.start(api.client(), Scheduler.Settings.DEFAULT, time, clock);
                ProcessRuntime runtime = ProcessRuntime.open(directory.resolve("node"), clock);
                LocalVolumes _ = LocalVolumes.start(api.client(), NODE, directory.resolve("volumes"), time, clock)) {
            NodeAgent agent = NodeAgent.start(api.client(), runtime,
                    NodeOptions.local(NODE, directory.resolve("node"), "v1.32.0"), clock, time);
            try {
                KubernetesClient client = api.client();
                eventuallyIgnoringExceptions(
                        () -> assertThat(client.storage().v1().storageClasses().withName("local-directory").get())
                                .isNotNull());
                client.resource(set().build()).create();
                eventuallyIgnoringExceptions(
                        () -> assertThat(lives(client)).isEqualTo(Map.of("data-db-0", 1, "data-db-1", 1)));

                client.pods().inNamespace("default").withName("db-0").delete();
                eventuallyIgnoringExceptions(
                        () -> assertThat(lives(client)).isEqualTo(Map.of("data-db-0", 2, "data-db-1", 1)));

                client.apps().statefulSets().inNamespace("default").withName("db").delete();
                eventuallyIgnoringExceptions(() -> {
                    assertThat(client.persistentVolumeClaims().inNamespace("default").list().getItems()).isEmpty();
                    assertThat(client.persistentVolumes().list().getItems()).isEmpty();
                    assertThat(directory.resolve("volumes")).isEmptyDirectory();
                });
            } finally {
                agent.drain(Duration.ofSeconds(10));
            }
        }
    }

    private static StatefulSetBuilder set() {
        return new StatefulSetBuilder().withNewMetadata().withNamespace("default").withName("db").endMetadata()
                .withNewSpec().withReplicas(2).withServiceName("db")
                .withNewPersistentVolumeClaimRetentionPolicy("Delete", "Retain")
                .withNewSelector().addToMatchLabels("app", "db").endSelector()
                .withNewTemplate().withNewMetadata().addToLabels("app", "db").endMetadata().withNewSpec()
                .withTerminationGracePeriodSeconds(1L)
                .withContainers(new ContainerBuilder().withName("main").withImage("none")
                        .withCommand("sh", "-c", SCRIPT).addNewVolumeMount().withName("data").withMountPath("/data")
                        .endVolumeMount().build())
                .endSpec().endTemplate()
                .withVolumeClaimTemplates(new PersistentVolumeClaimBuilder().withNewMetadata().withName("data")
                        .endMetadata().withNewSpec().withAccessModes("ReadWriteOnce").withNewResources()
                        .addToRequests("storage", new Quantity("1Gi")).endResources().endSpec().build())
                .endSpec();
    }

    /** How many pods have written into the volume of each claim. */
    private static Map<String, Integer> lives(KubernetesClient client) {
        List<PersistentVolume> volumes = client.persistentVolumes().list().getItems();
        return volumes.stream().collect(Collectors.toMap(volume -> volume.getSpec().getClaimRef().getName(), volume -> {
            Path file = Path.of(volume.getSpec().getLocal().getPath()).resolve("lives");
            assertThat(file).exists();
            return (int) contentOf(file.toFile()).lines().count();
        }));
    }
}

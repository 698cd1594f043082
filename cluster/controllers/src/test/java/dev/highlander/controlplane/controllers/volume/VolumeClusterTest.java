package dev.highlander.controlplane.controllers.volume;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.controllers.Controllers;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import dev.highlander.testsupport.Waits;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolume;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.storage.StorageClassBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.nio.file.Path;
import java.time.Duration;
import org.awaitility.core.ThrowingRunnable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The volume controllers against an API server; the node is an object only. */
class VolumeClusterTest {
    private static final Duration BOUND = Duration.ofSeconds(60);
    private static final ManualTime TIME = new ManualTime();

    private static Path directory;
    private static TestCluster cluster;
    private static KubernetesClient client;
    private static Controllers controllers;
    private static LocalVolumes local;

    @BeforeAll
    static void start(@TempDir Path root) {
        directory = root.resolve("volumes");
        cluster = TestCluster.start();
        client = cluster.client();
        controllers = Controllers.start(client, Controllers.Options.DEFAULT, TIME, TIME.clock());
        await().atMost(BOUND).until(controllers::ready);
        client.nodes().resource(new NodeBuilder().withNewMetadata().withName("node-a")
                .addToLabels("kubernetes.io/hostname", "node-a").endMetadata().build()).create();
        local = LocalVolumes.start(client, "node-a", directory, TIME, TIME.clock());
        eventually(() -> assertThat(client.storage().v1().storageClasses().withName("local-directory").get())
                .isNotNull());
    }

    @AfterAll
    static void stop() {
        local.close();
        controllers.close();
        cluster.close();
    }

    private static void eventually(ThrowingRunnable check) {
        Waits.eventually(() -> {
            TIME.advance(Duration.ofMillis(50));
            check.run();
        });
    }

    private static PersistentVolumeClaim claim(String name, @Nullable String storageClass) {
        return client.persistentVolumeClaims().inNamespace("default").resource(new PersistentVolumeClaimBuilder()
                .withNewMetadata().withName(name).endMetadata().withNewSpec().withAccessModes("ReadWriteOnce")
                .withStorageClassName(storageClass).withNewResources()
                .addToRequests("storage", new Quantity("1Gi")).endResources().endSpec().build()).create();
    }

    private static @Nullable PersistentVolumeClaim claimNow(String name) {
        return client.persistentVolumeClaims().inNamespace("default").withName(name).get();
    }

    private static String phase(String claim) {
        PersistentVolumeClaim now = claimNow(claim);
        return now == null ? "gone" : now.getStatus().getPhase();
    }

    private static void pod(String name, String claim) {
        client.pods().inNamespace("default").resource(new PodBuilder().withNewMetadata().withName(name).endMetadata()
                .withNewSpec().withNodeName("node-a").withAutomountServiceAccountToken(false)
                .addNewVolume().withName("data").withNewPersistentVolumeClaim().withClaimName(claim)
                .endPersistentVolumeClaim().endVolume()
                .addNewContainer().withName("main").withImage("i").endContainer().endSpec().build()).create();
    }

    private static void volume(String name, String policy) {
        client.persistentVolumes().resource(new PersistentVolumeBuilder().withNewMetadata().withName(name).endMetadata()
                .withNewSpec().withAccessModes("ReadWriteOnce").addToCapacity("storage", new Quantity("5Gi"))
                .withStorageClassName(name).withPersistentVolumeReclaimPolicy(policy)
                .withNewHostPath().withPath("/nowhere").endHostPath().endSpec().build()).create();
    }

    private static @Nullable String volumePhase(String name) {
        PersistentVolume volume = client.persistentVolumes().withName(name).get();
        return volume == null ? "gone" : volume.getStatus().getPhase();
    }

    private static void expectEvent(String object, String reason) {
        eventually(() -> assertThat(client.v1().events().inNamespace("default").list().getItems())
                .anySatisfy(event -> {
                    assertThat(event.getInvolvedObject().getName()).isEqualTo(object);
                    assertThat(event.getReason()).isEqualTo(reason);
                }));
    }

    @Test
    void aClaimGetsADirectoryWhenAPodNeedsItAndTheDirectoryGoesWithIt() {
        claim("data", null);
        expectEvent("data", "WaitForFirstConsumer");
        pod("web", "data");
        eventually(() -> assertThat(phase("data")).isEqualTo("Bound"));
        PersistentVolumeClaim bound = client.persistentVolumeClaims().inNamespace("default").withName("data").require();
        assertThat(bound.getStatus().getCapacity()).containsEntry("storage", new Quantity("1Gi"));
        PersistentVolume volume = client.persistentVolumes().withName(bound.getSpec().getVolumeName()).require();
        Path made = Path.of(volume.getSpec().getLocal().getPath());
        assertThat(made).isDirectory().hasParent(directory.toAbsolutePath());
        assertThat(volume.getStatus().getPhase()).isEqualTo("Bound");

        client.persistentVolumeClaims().inNamespace("default").withName("data").delete();
        expectStays("data");
        assertThat(made).isDirectory();
        client.pods().inNamespace("default").withName("web").withGracePeriod(0).delete();
        eventually(() -> {
            assertThat(claimNow("data")).isNull();
            assertThat(client.persistentVolumes().withName(volume.getMetadata().getName()).get()).isNull();
            assertThat(made).doesNotExist();
        });
    }

    /** A claim in use stays terminating. The removal of an unused one proves that the controller had time to act. */
    private static void expectStays(String used) {
        claim("unused", "");
        client.persistentVolumeClaims().inNamespace("default").withName("unused").delete();
        eventually(() -> assertThat(claimNow("unused")).isNull());
        assertThat(claimNow(used)).isNotNull();
    }

    @Test
    void aRetainedVolumeStaysWithItsDataUntilItIsGivenBack() {
        volume("kept", "Retain");
        eventually(() -> assertThat(volumePhase("kept")).isEqualTo("Available"));
        claim("first", "kept");
        eventually(() -> assertThat(phase("first")).isEqualTo("Bound"));
        assertThat(volumePhase("kept")).isEqualTo("Bound");

        client.persistentVolumeClaims().inNamespace("default").withName("first").delete();
        eventually(() -> assertThat(volumePhase("kept")).isEqualTo("Released"));
        claim("second", "kept");
        expectEvent("second", "ProvisioningFailed");
        assertThat(phase("second")).isEqualTo("Pending");

        client.persistentVolumes().withName("kept").edit(volume -> new PersistentVolumeBuilder(volume).editSpec()
                .withClaimRef(null).endSpec().build());
        eventually(() -> assertThat(phase("second")).isEqualTo("Bound"));
    }

    @Test
    void aBoundVolumeThatIsDeletedWaitsForItsClaimAndNobodysDirectoryIsDeleted() {
        volume("busy", "Delete");
        claim("user", "busy");
        eventually(() -> assertThat(phase("user")).isEqualTo("Bound"));
        client.persistentVolumes().withName("busy").delete();
        client.persistentVolumeClaims().inNamespace("default").withName("user").delete();
        eventually(() -> assertThat(volumePhase("busy")).isIn("gone"));

        volume("foreign", "Delete");
        claim("last", "foreign");
        eventually(() -> assertThat(phase("last")).isEqualTo("Bound"));
        client.persistentVolumeClaims().inNamespace("default").withName("last").delete();
        eventually(() -> assertThat(volumePhase("foreign")).isEqualTo("Failed"));
        expectEvent("foreign", "VolumeFailedDelete");
    }

    @Test
    void anotherProvisionerIsAskedByAnnotation() {
        client.resource(new StorageClassBuilder().withNewMetadata().withName("cloud").endMetadata()
                .withProvisioner("x.io/disk").build()).create();
        claim("cloudy", "cloud");
        eventually(() -> assertThat(claimNow("cloudy")).isNotNull().satisfies(claim -> assertThat(
                claim.getMetadata().getAnnotations())
                .containsEntry("volume.kubernetes.io/storage-provisioner", "x.io/disk")));
        expectEvent("cloudy", "ExternalProvisioning");
    }

    @Test
    void aNodeThatIsGoneIsGivenBackToTheScheduler() {
        claim("lost", null);
        client.persistentVolumeClaims().inNamespace("default").withName("lost").edit(
                claim -> new PersistentVolumeClaimBuilder(claim).editMetadata()
                        .addToAnnotations("volume.kubernetes.io/selected-node", "nowhere").endMetadata().build());
        eventually(() -> assertThat(claimNow("lost")).isNotNull().satisfies(claim -> assertThat(
                claim.getMetadata().getAnnotations()).doesNotContainKey("volume.kubernetes.io/selected-node")));
        client.persistentVolumeClaims().inNamespace("default").withName("lost").edit(
                claim -> new PersistentVolumeClaimBuilder(claim).editMetadata()
                        .addToAnnotations("volume.kubernetes.io/selected-node", "node-a").endMetadata().build());
        eventually(() -> assertThat(phase("lost")).isEqualTo("Bound"));
    }

    @Test
    void aPodsOwnClaimIsMadeForItAndGoesWithIt() {
        client.pods().inNamespace("default").resource(new PodBuilder().withNewMetadata().withName("scratch")
                .endMetadata().withNewSpec().withNodeName("node-a").withAutomountServiceAccountToken(false)
                .addNewVolume().withName("tmp").withNewEphemeral().withNewVolumeClaimTemplate().withNewSpec()
                .withAccessModes("ReadWriteOnce").withNewResources().addToRequests("storage", new Quantity("1Gi"))
                .endResources().endSpec().endVolumeClaimTemplate().endEphemeral().endVolume()
                .addNewContainer().withName("main").withImage("i").endContainer().endSpec().build()).create();
        eventually(() -> assertThat(phase("scratch-tmp")).isEqualTo("Bound"));
        client.pods().inNamespace("default").withName("scratch").withGracePeriod(0).delete();
        eventually(() -> assertThat(claimNow("scratch-tmp")).isNull());
    }
}

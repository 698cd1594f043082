package dev.highlander.workloads.guard.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.controlplane.apiserver.http.Exchange;
import dev.highlander.controlplane.apiserver.http.Exchange.TrustedUser;
import dev.highlander.controlplane.client.LocalClients;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import dev.highlander.workloads.guard.lease.WatchedLeases;
import dev.highlander.workloads.guard.storage.CsiVolume;
import dev.highlander.workloads.guard.storage.VolumeClassifier;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ServiceAccountBuilder;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The reads on which a volume's move rests. */
class ClusterCacheTest {

    private static final CsiVolume DISK = new CsiVolume("driver", "disk");

    @AutoClose
    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient other = cluster.client();
    @AutoClose
    private final KubernetesClient client = new LocalClients(this::handle)
            .client(new TrustedUser("leader", List.of("system:masters")));
    private final ManualTime time = new ManualTime();
    private final ClusterCache cache = new ClusterCache(new StorageReader(client, VolumeClassifier.DEFAULT), time);
    private volatile String failingPath = "none";
    private volatile int failure;

    ClusterCacheTest() {
        other.resource(new NodeBuilder().withNewMetadata().withName("lost").endMetadata().withNewStatus()
                .addNewCondition().withType("Ready").withStatus("Unknown").endCondition().endStatus().build()).create();
        other.resource(new ServiceAccountBuilder().withNewMetadata().withName("default").endMetadata().build())
                .create();
        other.resource(new PersistentVolumeBuilder().withNewMetadata().withName("disk").endMetadata().withNewSpec()
                .withAccessModes("ReadWriteOnce").addToCapacity("storage", new Quantity("1Gi")).withNewCsi()
                .withDriver("driver").withVolumeHandle("disk").endCsi().endSpec().build()).create();
        other.resource(new PersistentVolumeClaimBuilder().withNewMetadata().withName("data").endMetadata().withNewSpec()
                .withAccessModes("ReadWriteOnce").withVolumeName("disk").withNewResources()
                .addToRequests("storage", new Quantity("1Gi")).endResources().endSpec().build()).create();
    }

    @ParameterizedTest
    @CsvSource({"/pods, 503", "/pods, 403", "/persistentvolumeclaims/, 503", "/persistentvolumeclaims/, 403",
        "/persistentvolumes/, 503", "/persistentvolumes/, 403"})
    void aFailedReadIsNoEvidenceThatAVolumeIsUnused(String path, int code) {
        createUser();
        failingPath = path;
        failure = code;
        assertThatThrownBy(() -> cache.usersOf(DISK, "lost")).isInstanceOf(KubernetesClientException.class);

        failingPath = "none";
        assertThat(cache.usersOf(DISK, "lost")).hasSize(1);
    }

    @Test
    void aFailedReadIsNoEvidenceThatAVolumeIsDetached() {
        DetachWait wait = new DetachWait(cache, new NodeHeartbeats(cache.direct(), Optional.empty(),
                new WatchedLeases(_ -> Optional.empty(), time), time));
        failingPath = "/volumeattachments";

        failure = 503;
        assertThatThrownBy(() -> wait.lasts(DISK, false, "lost", Duration.ZERO))
                .isInstanceOf(KubernetesClientException.class);
        failure = 403;
        assertThat(wait.lasts(DISK, false, "lost", Duration.ZERO)).isTrue();

        failingPath = "none";
        assertThat(wait.lasts(DISK, false, "lost", Duration.ZERO)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theUsersAreReadAgainAfterAWriteOrAMoment(boolean written) {
        assertThat(cache.usersOf(DISK, "lost")).isEmpty();
        createUser();

        if (written) {
            cache.invalidate();
        } else {
            time.advance(ClusterCache.FRESH);
        }

        assertThat(cache.usersOf(DISK, "lost")).hasSize(1);
    }

    @Test
    void aTerminatingPodStillUsesItsVolume() {
        other.resource(createUser()).delete();

        assertThat(cache.usersOf(DISK, "lost")).singleElement().matches(Pod::isMarkedForDeletion);
    }

    @Test
    void aPodUsesAVolumeThroughAnEphemeralClaimToo() {
        other.resource(other.persistentVolumeClaims().withName("data").require().edit().withNewMetadata()
                .withName("user-data").endMetadata().build()).create();
        createUser(new VolumeBuilder().withName("data").withNewEphemeral().withNewVolumeClaimTemplate().withNewSpec()
                .withAccessModes("ReadWriteOnce").withNewResources().addToRequests("storage", new Quantity("1Gi"))
                .endResources().endSpec().endVolumeClaimTemplate().endEphemeral().build());

        assertThat(cache.usersOf(DISK, "lost")).hasSize(1);
        assertThat(cache.usersOf(new CsiVolume("driver", "another"), "lost")).isEmpty();
    }

    @Test
    void aSilentNodeThatReturnsIsSeenAtOnce() {
        assertThat(cache.node("lost", ClusterCache.STALE).isSilent()).isTrue();

        other.nodes().withName("lost").editStatus(
                node -> node.edit().editStatus().editFirstCondition().withStatus("True").endCondition().endStatus()
                        .build());

        assertThat(cache.node("lost", ClusterCache.STALE).isReady()).isTrue();
    }

    private Pod createUser() {
        return createUser(new VolumeBuilder().withName("data").withNewPersistentVolumeClaim("data", false).build());
    }

    private Pod createUser(Volume volume) {
        return other.resource(new PodBuilder().withNewMetadata().withName("user").endMetadata().withNewSpec()
                .withNodeName("lost").addNewContainer().withName("main").withImage("app").endContainer()
                .withVolumes(volume).endSpec().build()).create();
    }

    private void handle(Exchange request) throws IOException {
        if (request.rawPath().contains(failingPath)) {
            request.respond(failure, Map.of(), new byte[0]);
        } else {
            cluster.handler().handle(request);
        }
    }
}

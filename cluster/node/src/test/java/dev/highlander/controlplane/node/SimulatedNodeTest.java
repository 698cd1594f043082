package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.host.PodNotice;
import dev.highlander.host.StartClaim;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.reconcile.Events;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The agent against a real API server, with containers that exist in memory only. */
@Timeout(120)
@Tag("integration")
class SimulatedNodeTest {
    private final NodeFixture world;

    SimulatedNodeTest(@TempDir Path directory) throws Exception {
        world = NodeFixture.simulated(directory);
    }

    @AfterEach
    void close() throws Exception {
        world.close();
    }

    private static PodBuilder labelled(String name, String outcome) {
        return NodeFixture.pod(name, "true").editMetadata().addToLabels("outcome", outcome).endMetadata();
    }

    @Test
    void aNodeRegistersItselfAndShowsThatItLives() {
        Node node = await().until(() -> world.client.nodes().withName(NodeFixture.NODE).get(),
                found -> found != null && found.getStatus() != null
                        && found.getStatus().getCapacity() != null && !found.getStatus().getCapacity().isEmpty());
        assertThat(node.getMetadata().getLabels()).containsEntry("kubernetes.io/hostname", "node-a")
                .containsEntry("kubernetes.io/os", "linux").containsKey("kubernetes.io/arch");
        assertThat(node.getStatus().getCapacity()).containsKeys("cpu", "memory", "ephemeral-storage", "pods");
        assertThat(node.getStatus().getConditions()).extracting(NodeCondition::getType)
                .contains("MemoryPressure", "DiskPressure", "PIDPressure", "Ready");
        assertThat(node.getStatus().getNodeInfo().getContainerRuntimeVersion()).isEqualTo("simulated://1.0");
        assertThat(node.getStatus().getNodeInfo().getKubeletVersion()).isEqualTo("v1.32.0");
        Lease lease = await().until(
                () -> world.client.leases().inNamespace("kube-node-lease").withName(NodeFixture.NODE).get(),
                found -> found != null);
        assertThat(lease.getSpec().getHolderIdentity()).isEqualTo("node-a");
        assertThat(lease.getSpec().getLeaseDurationSeconds()).isEqualTo(40);
    }

    @Test
    void aPodRunsAtOnceAndGoesAtOnce() {
        world.create(NodeFixture.pod("web", "true"));
        Pod pod = world.awaitReady("web");
        assertThat(pod.getStatus().getPhase()).isEqualTo("Running");
        assertThat(pod.getStatus().getPodIP()).isEqualTo("127.0.0.1");
        assertThat(NodeFixture.main(pod).getReady()).isTrue();
        world.client.pods().inNamespace("default").withName("web").delete();
        world.awaitGone("web");
    }

    @Test
    void aPodWithFailoverIsClaimedUnlessItWasWithdrawnFirst() {
        Pod informed = world.create(NodeFixture.pod("withdrawn", "true").editMetadata()
                .addToAnnotations(StartClaim.FAILOVER, "*").endMetadata().editSpec().withNodeName("other").endSpec());
        world.client.resource(informed).delete();
        try (SystemTime time = new SystemTime("test");
                Events events = new Events(world.client, "test", null, InstantSource.system(), time)) {
            assertThat(StartClaims.claim(informed, new PodState(), new PodReports(world.client, events))).isEmpty();
        }
        assertThat(world.get("withdrawn")).matches(StartClaim::isWithdrawn);

        world.create(
                NodeFixture.pod("web", "true").editMetadata().addToAnnotations(StartClaim.FAILOVER, "*").endMetadata());
        assertThat(world.awaitReady("web")).matches(StartClaim::isMade);
    }

    @Test
    void aRunThatMayHaveStartedIsNotStartedAgain() throws Exception {
        world.leave();
        world.create(NodeFixture.pod("lost", "true").editMetadata().addToAnnotations(StartClaim.IN_DOUBT, "true")
                .endMetadata());
        Pod claimed = world.create(NodeFixture.pod("claimed", "true").editMetadata().addNewOwnerReference()
                .withApiVersion("batch/v1").withKind("Job").withName("job").withUid("job").endOwnerReference()
                .endMetadata());
        PodNotice.START_CLAIMED.set(claimed.getStatus(), "before a power cut");
        world.client.resource(claimed).updateStatus();
        world.comeBack();
        for (String name : List.of("lost", "claimed")) {
            assertThat(world.awaitPhase(name, "Failed").getStatus().getReason()).isEqualTo("MayHaveStarted");
        }
    }

    @Test
    void outcomesAreAsTheLabelSays() {
        world.create(labelled("good", "succeed").editSpec().withRestartPolicy("Never").endSpec());
        world.create(labelled("bad", "fail").editSpec().withRestartPolicy("Never").endSpec());
        world.create(labelled("stuck", "stuck"));
        world.awaitPhase("good", "Succeeded");
        assertThat(NodeFixture.main(world.awaitPhase("bad", "Failed")).getState().getTerminated().getExitCode())
                .isEqualTo(42);
        world.awaitPod("stuck", pod -> NodeFixture.waits(pod, "ContainerCreating"));
        assertThat(world.awaitPhase("stuck", "Pending").getStatus().getStartTime()).isNotNull();
    }

    @Test
    @Tag("long")
    void manyPodsRun() {
        for (int i = 0; i < 60; i++) {
            world.create(NodeFixture.pod("web-" + i, "true"));
        }
        for (int i = 0; i < 60; i++) {
            world.awaitReady("web-" + i);
        }
    }

    @Test
    void aPodOfAReplacedOwnerIsRefused() {
        world.create(epoch("web", "5"));
        world.awaitReady("web");
        world.client.pods().inNamespace("default").withName("web").delete();
        world.awaitGone("web");
        world.create(epoch("web", "4"));
        Pod stale = world.awaitPhase("web", "Failed");
        assertThat(stale.getStatus().getReason()).isEqualTo("StaleEpoch");
        assertThat(stale.getStatus().getMessage()).contains("epoch 4", "epoch 5");
        world.awaitEvent("StaleEpoch", "has been replaced");
        world.client.pods().inNamespace("default").withName("web").delete();
        world.awaitGone("web");
        world.create(epoch("web", "6"));
        world.awaitReady("web");
    }

    private static PodBuilder epoch(String name, String epoch) {
        return NodeFixture.pod(name, "true").editMetadata().addToAnnotations("highlander.plexobject.io/epoch", epoch)
                .endMetadata();
    }

    @Test
    void aDrainWithoutPodsReturnsOnlyAfterTheNodeIsReportedAsStopped() throws Exception {
        await().until(() -> world.client.nodes().withName(NodeFixture.NODE).get() != null);

        world.drain();

        assertThat(world.client.nodes().withName(NodeFixture.NODE).require().getStatus().getConditions())
                .anyMatch(condition -> condition.getType().equals("Ready") && condition.getStatus().equals("False"));
    }
}

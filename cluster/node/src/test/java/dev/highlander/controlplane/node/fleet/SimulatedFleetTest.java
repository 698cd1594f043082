package dev.highlander.controlplane.node.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.node.fleet.Simulation.NodeGroup;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.NodeCondition;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class SimulatedFleetTest {
    private static final Duration BOUND = Duration.ofSeconds(60);
    private static final String STAGE = PodCourse.ANNOTATION;

    private final ManualTime time = new ManualTime();
    private TestCluster cluster;
    private KubernetesClient client;
    private SimulatedFleet fleet;

    @BeforeEach
    void start() {
        cluster = TestCluster.start(TestCluster.Options.defaults().in(time));
        client = cluster.client();
        fleet = run(Simulation.ofNodes(3));
        await().atMost(BOUND).until(() -> fleet.registered() == 3);
    }

    @AfterEach
    void stop() {
        fleet.close();
        cluster.close();
    }

    @Test
    void nodesLookRealAndLive() {
        Node node = client.nodes().withName("simulated-1").require();
        assertThat(node.getMetadata().getLabels()).containsEntry("kubernetes.io/hostname", "simulated-1")
                .containsEntry("topology.kubernetes.io/zone", "zone-1");
        assertThat(node.getStatus().getAllocatable()).containsKeys("cpu", "memory", "pods");
        assertThat(node.getStatus().getConditions()).extracting(NodeCondition::getType).contains("Ready");
        assertThat(node.getStatus().getNodeInfo().getKubeletVersion()).isEqualTo("v1.32.0");

        Instant renewed = lease("simulated-1").getSpec().getRenewTime().toInstant();
        assertThat(lease("simulated-1").getMetadata().getOwnerReferences()).hasSize(1);
        passUntil(() -> lease("simulated-1").getSpec().getRenewTime().toInstant().isAfter(renewed));
        assertThat(Duration.between(renewed, time.clock().instant())).isLessThan(Duration.ofSeconds(40));
    }

    @Test
    void aPodPassesItsStages() {
        create("slow", pod -> pod.editMetadata().addToAnnotations(Map.of(STAGE + "starts", "5s", STAGE + "ready", "3s",
                STAGE + "runs", "60s", STAGE + "exit-code", "7")).endMetadata().editSpec().withRestartPolicy("Never")
                .endSpec());
        Pod waiting = awaitPod("slow", pod -> !pod.getStatus().getContainerStatuses().isEmpty());
        assertThat(main(waiting).getState().getWaiting().getReason()).isEqualTo("ContainerCreating");
        assertThat(waiting.getStatus().getPhase()).isEqualTo("Pending");

        pass(Duration.ofSeconds(5));
        Pod running = awaitPod("slow", pod -> "Running".equals(pod.getStatus().getPhase()));
        assertThat(main(running).getReady()).isFalse();
        assertThat(running.getStatus().getPodIP()).startsWith("10.128.").isNotEqualTo(running.getStatus().getHostIP());
        pass(Duration.ofSeconds(3));
        awaitPod("slow", pod -> main(pod).getReady());
        pass(Duration.ofSeconds(60));
        Pod ended = awaitPod("slow", pod -> "Failed".equals(pod.getStatus().getPhase()));
        assertThat(main(ended).getState().getTerminated().getExitCode()).isEqualTo(7);
    }

    @Test
    void aPodIsRestartedAndTakesItsTimeToEnd() {
        create("again", pod -> pod.editMetadata()
                .addToAnnotations(Map.of(STAGE + "runs", "1s", STAGE + "exit-code", "1")).endMetadata());
        awaitPod("again", pod -> !pod.getStatus().getContainerStatuses().isEmpty());
        pass(Duration.ofSeconds(1));
        awaitPod("again", pod -> main(pod).getRestartCount() == 1);
        pass(Duration.ofSeconds(1));
        awaitPod("again", pod -> main(pod).getState().getWaiting() != null
                && "CrashLoopBackOff".equals(main(pod).getState().getWaiting().getReason()));

        create("polite", pod -> pod.editMetadata().addToAnnotations(STAGE + "stops", "4s").endMetadata());
        awaitPod("polite", pod -> main(pod).getReady());
        client.pods().inNamespace("default").withName("polite").delete();
        pass(Duration.ofSeconds(3));
        assertThat(client.pods().inNamespace("default").withName("polite").get()).isNotNull();
        passUntil(() -> client.pods().inNamespace("default").withName("polite").get() == null);
    }

    @Test
    void anAnnotationThatMakesNoSenseIsSaidInThePodsStatus() {
        create("odd", pod -> pod.editMetadata().addToAnnotations(STAGE + "starts", "soon").endMetadata());

        Pod refused = awaitPod("odd", pod -> "Failed".equals(pod.getStatus().getPhase()));
        assertThat(refused.getStatus().getReason()).isEqualTo("InvalidSimulation");
        assertThat(refused.getStatus().getMessage()).contains(STAGE + "starts: 'soon': expected a time such as");
    }

    @Test
    void anotherRunTakesNodesAndPodsUpAsTheyAre() throws InterruptedException {
        create("steady", pod -> pod);
        String version = awaitPod("steady", pod -> main(pod).getReady()).getMetadata().getResourceVersion();
        fleet.close();
        time.advance(Duration.ofHours(1));

        fleet = run(new Simulation(List.of(new NodeGroup("simulated", 2, Simulation.CAPACITY, 0, Map.of(), List.of()),
                new NodeGroup("new", 1, Simulation.CAPACITY, 0, Map.of("a", "b"), List.of())), List.of()));
        await().atMost(BOUND).until(() -> client.nodes().list().getItems().stream()
                .map(node -> node.getMetadata().getName()).sorted().toList()
                .equals(List.of("new-0", "simulated-0", "simulated-1")));
        await().atMost(BOUND).until(() -> fleet.pods() == 1);
        create("later", pod -> pod);
        awaitPod("later", pod -> main(pod).getReady());
        assertThat(awaitPod("steady", _ -> true).getMetadata().getResourceVersion()).isEqualTo(version);
    }

    @Test
    void annotatedNodeStopsHeartbeatsAndDeletedNodeStaysDeleted() {
        create("mute", pod -> pod);
        awaitPod("mute", pod -> main(pod).getReady());
        client.nodes().withName("simulated-0").edit(node -> new NodeBuilder(node).editMetadata()
                .addToAnnotations("highlander.plexobject.io/silent", "true").endMetadata().build());
        await().atMost(BOUND).until(() -> {
            Instant renewed = lease("simulated-0").getSpec().getRenewTime().toInstant();
            pass(Duration.ofSeconds(45));
            return lease("simulated-0").getSpec().getRenewTime().toInstant().equals(renewed);
        });
        client.pods().inNamespace("default").withName("mute").delete();
        pass(Duration.ofMinutes(5));
        assertThat(client.pods().inNamespace("default").withName("mute").get()).isNotNull();

        client.nodes().withName("simulated-0").edit(node -> new NodeBuilder(node).editMetadata()
                .removeFromAnnotations("highlander.plexobject.io/silent").endMetadata().build());
        passUntil(() -> client.pods().inNamespace("default").withName("mute").get() == null);

        client.nodes().withName("simulated-2").delete();
        await().atMost(BOUND).until(() -> fleet.size() == 2);
        pass(Duration.ofMinutes(1));
        assertThat(client.nodes().withName("simulated-2").get()).isNull();
    }

    private SimulatedFleet run(Simulation simulation) {
        return SimulatedFleet.start(client, simulation, "v1.32.0", time.clock(), time);
    }

    private Lease lease(String node) {
        return client.leases().inNamespace("kube-node-lease").withName(node).require();
    }

    private void create(String name, java.util.function.UnaryOperator<PodBuilder> change) {
        client.pods().resource(change.apply(new PodBuilder().withNewMetadata().withNamespace("default").withName(name)
                .endMetadata().withNewSpec().withNodeName("simulated-0").withAutomountServiceAccountToken(false)
                .addNewContainer().withName("main").withImage("none").endContainer().endSpec()).build()).create();
    }

    private Pod awaitPod(String name, Predicate<Pod> condition) {
        return await("pod " + name).atMost(BOUND)
                .until(() -> client.pods().inNamespace("default").withName(name).require(), condition);
    }

    /** A reconciliation writes the status before it sets its timer, which a jump in between would delay for ever. */
    private void pass(Duration span) {
        await().atMost(BOUND).pollInterval(Duration.ofMillis(5)).until(fleet::isIdle);
        time.advance(span);
    }

    /** Advances the clock until the condition holds. */
    private void passUntil(java.util.concurrent.Callable<Boolean> condition) {
        await().atMost(BOUND).until(() -> {
            pass(Duration.ofSeconds(1));
            return condition.call();
        });
    }

    private static ContainerStatus main(Pod pod) {
        return pod.getStatus().getContainerStatuses().isEmpty()
                ? new ContainerStatus()
                : pod.getStatus().getContainerStatuses().getFirst();
    }
}

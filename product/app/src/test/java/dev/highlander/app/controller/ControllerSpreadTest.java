package dev.highlander.app.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The leader and two standbys share node a. The test plays the scheduler and the kubelets. */
class ControllerSpreadTest {
    @AutoClose
    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient client = cluster.client();
    private final ManualTime time = new ManualTime();
    private boolean mayAct = true;
    private final ControllerSpread spread = new ControllerSpread(client, "leader", this::pods, () -> mayAct, time,
            () -> Instant.EPOCH);

    @Test
    void oneStandbyAtATimeIsEvictedOnceANodeIsFreeAndNoHolderIsSilent() {
        node("a");
        Stream.of("leader", "second", "third").forEach(name -> start(name, "a"));
        assertThat(evictedAfter(60)).as("no other node").isEmpty();
        node("b");
        mayAct = false;
        assertThat(evictedAfter(60)).isEmpty();
        mayAct = true;
        assertThat(evictedAfter(60)).containsExactly("second");

        replace("second", "a");
        assertThat(evictedAfter(20)).as("it waits longer after a move that has not helped").isEmpty();
        assertThat(evictedAfter(5)).containsExactly("second");
        replace("second", "b");
        assertThat(evictedAfter(600)).as("every node has one").isEmpty();
    }

    private List<String> evictedAfter(int seconds) {
        for (long passed = 0; passed < seconds; passed += ControllerSpread.PERIOD.toSeconds()) {
            time.advance(ControllerSpread.PERIOD);
            spread.run();
        }
        return pods().stream().filter(Pod::isMarkedForDeletion).map(pod -> pod.getMetadata().getName()).toList();
    }

    private List<Pod> pods() {
        return client.pods().inNamespace("default").list().getItems();
    }

    private void replace(String name, String node) {
        client.pods().inNamespace("default").withName(name).withGracePeriod(0).delete();
        start(name, node);
    }

    private void start(String name, String node) {
        Pod pod = client
                .resource(new PodBuilder().withNewMetadata().withNamespace("default").withName(name).endMetadata()
                        .withNewSpec().withNodeName(node).withNewAffinity().withNewPodAntiAffinity()
                        .endPodAntiAffinity()
                        .endAffinity().addNewToleration().withOperator("Exists").endToleration()
                        .addNewContainer().withName("controller").withImage("image").endContainer().endSpec().build())
                .create();
        client.resource(new PodBuilder(pod).withNewStatus().withPhase("Running").addNewCondition().withType("Ready")
                .withStatus("True").endCondition().endStatus().build()).updateStatus();
    }

    private void node(String name) {
        client.resource(
                new NodeBuilder().withNewMetadata().withName(name).endMetadata().withNewStatus().addNewCondition()
                        .withType("Ready").withStatus("True").endCondition().endStatus().build())
                .create();
    }
}

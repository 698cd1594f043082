package dev.highlander.controlplane.controllers.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Taint;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class NodeControllerTest {
    private final SystemTime time = new SystemTime("node-controller-test");
    private final TestCluster cluster = TestCluster.start();
    private final KubernetesClient client = cluster.client();
    private final Informers informers = new Informers();
    private final ClusterView view = new ClusterView(client, informers, time, InstantSource.system());
    private final NodeController controller = new NodeController(client, view.all(Node.class), view.all(Lease.class),
            view.all(Pod.class), time, InstantSource.system());

    @AfterEach
    void close() {
        controller.close();
        view.close();
        informers.close();
        cluster.close();
        time.close();
    }

    @Test
    void aNodeThatIsNotReadyOnlyInTheCacheGetsNoTaint() {
        for (String name : List.of("recovered", "broken")) {
            client.resource(new NodeBuilder().withNewMetadata().withName(name).endMetadata().build()).create();
            client.nodes().withName(name).edit(node -> node.edit().withNewSpec().endSpec().build());
            reportReady(name, "False");
            await().until(() -> client.nodes().withName(name).get().equals(view.all(Node.class).get(name)));
        }
        informers.stop(view.all(Node.class));
        reportReady("recovered", "True");

        controller.start();

        await().untilAsserted(() -> assertThat(taints("broken")).extracting(Taint::getKey)
                .contains(NodeTaints.NOT_READY));
        await().during(Duration.ofSeconds(1)).untilAsserted(() -> assertThat(taints("recovered")).isEmpty());
    }

    private void reportReady(String name, String status) {
        client.nodes().withName(name).editStatus(node -> node.edit().withNewStatus().addNewCondition().withType("Ready")
                .withStatus(status).endCondition().endStatus().build());
    }

    private List<Taint> taints(String name) {
        return client.nodes().withName(name).require().getSpec().getTaints();
    }
}

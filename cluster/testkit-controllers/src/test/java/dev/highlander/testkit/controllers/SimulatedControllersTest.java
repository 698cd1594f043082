package dev.highlander.testkit.controllers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.testkit.HighlanderTest;
import dev.highlander.testkit.ManualTime;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.NamespaceBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

@HighlanderTest(nodes = 2)
class SimulatedControllersTest {
    private static final Duration BOUND = Duration.ofMinutes(1);

    @Test
    void aDeploymentBecomesReadyAndItsPodsAreCollectedWithIt(KubernetesClient client) {
        Deployment web = client.resource(deployment()).create();

        client.resource(web).waitUntilReady(1, TimeUnit.MINUTES);
        assertThat(client.pods().list().getItems()).hasSize(2)
                .allSatisfy(pod -> assertThat(pod.getSpec().getNodeName()).isIn("node-1", "node-2"));

        client.resource(web).delete();
        await().atMost(BOUND).until(() -> client.pods().list().getItems().isEmpty());
    }

    @Test
    @HighlanderTest(controllers = true)
    void withoutNodesPodsStayPending(KubernetesClient client) {
        client.resource(deployment()).create();

        await().atMost(BOUND).untilAsserted(() -> assertThat(client.pods().list().getItems())
                .extracting(pod -> pod.getStatus().getPhase()).containsExactly("Pending", "Pending"));
        assertThat(client.nodes().list().getItems()).isEmpty();
    }

    @Test
    void aPodWaitsForTheDefaultAccountOfItsNewNamespaceAndCanBeResized(KubernetesClient client) {
        await().atMost(BOUND)
                .until(() -> client.serviceAccounts().inNamespace("kube-system").withName("default").get() != null);
        Pod pod = new PodBuilder().withNewMetadata().withNamespace("new").withName("web").endMetadata().withNewSpec()
                .addNewContainer().withName("web").withImage("web").withNewResources()
                .addToRequests("cpu", new Quantity("100m"))
                .endResources().endContainer().endSpec().build();

        client.resource(new NamespaceBuilder().withNewMetadata().withName("new").endMetadata().build()).create();
        client.resource(pod).create();
        assertThat(client.serviceAccounts().inNamespace("new").withName("default").get()).isNotNull();

        client.resource(pod).waitUntilReady(1, TimeUnit.MINUTES);
        client.resource(pod).subresource("resize").patch(PatchContext.of(PatchType.JSON), """
                [{"op": "replace", "path": "/spec/containers/0/resources/requests/cpu", "value": "200m"}]""");
        await().atMost(BOUND)
                .untilAsserted(() -> assertThat(client.resource(pod).get().getStatus().getContainerStatuses()
                        .getFirst().getResources().getRequests()).containsEntry("cpu", new Quantity("200m")));
    }

    @Test
    void theControllersOutliveAClosedClientAndAPodHasALog(TestCluster cluster) {
        cluster.client().close();

        KubernetesClient client = cluster.client();
        client.resource(client.resource(deployment()).create()).waitUntilReady(1, TimeUnit.MINUTES);
        assertThat(client.pods().resource(client.pods().list().getItems().getFirst()).getLog())
                .contains("is simulated and runs no process");
    }

    @Test
    void startsWithPausedManualClock() {
        try (TestCluster cluster = TestCluster.withControllers(1,
                TestCluster.Options.defaults().in(new ManualTime()))) {
            assertThat(cluster.client().nodes().list().getItems()).hasSize(1);
        }
    }

    @Nested
    class InANestedClass {
        @Test
        void theOuterAnnotationCounts(KubernetesClient client) {
            assertThat(client.nodes().list().getItems()).hasSize(2);
        }
    }

    private static Deployment deployment() {
        return new DeploymentBuilder().withNewMetadata().withName("web").endMetadata().withNewSpec().withReplicas(2)
                .withNewSelector().addToMatchLabels("app", "web").endSelector().withNewTemplate().withNewMetadata()
                .addToLabels("app", "web").endMetadata().withNewSpec().addNewContainer().withName("web")
                .withImage("nginx")
                .endContainer().endSpec().endTemplate().endSpec().build();
    }
}

package dev.highlander.controlplane.controllers.autoscale;

import static dev.highlander.testsupport.Waits.eventuallyIgnoringExceptions;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.apiserver.streams.NodeStreams;
import dev.highlander.controlplane.controllers.loop.ClusterView;
import dev.highlander.ownership.time.SystemTime;
import dev.highlander.reconcile.informer.Informers;
import dev.highlander.testkit.TestCluster;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.DeploymentBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscaler;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBuilder;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerCondition;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** An autoscaler that reads a node's usage through the API server's {@code metrics.k8s.io}. */
class HorizontalAutoscalerTest {
    /** A node whose only pod uses 900m of CPU. */
    private static final class BusyNode implements NodeStreams {
        private final Instant begin = Instant.now();

        @Override
        public InputStream log(String node, LogRequest request) {
            return InputStream.nullInputStream();
        }

        @Override
        public boolean tellsUsage() {
            return true;
        }

        @Override
        public List<Usage> usage(String node) {
            Instant now = Instant.now();
            long nanos = Duration.between(begin, now).toNanos() / 10 * 9;
            return List.of(new Usage(new Target("default", "busy", "main"), now, nanos, 64L << 20),
                    new Usage(new Target("", "", ""), now, nanos * 2, 1L << 30));
        }
    }

    private final SystemTime time = new SystemTime("autoscaler-test");
    private final TestCluster cluster = TestCluster
            .start(TestCluster.Options.defaults().withNodeStreams(new BusyNode()));
    private final KubernetesClient client = cluster.client();
    private final Informers informers = new Informers();
    private final ClusterView view = new ClusterView(client, informers, time, InstantSource.system());
    private final HorizontalAutoscaler autoscaler = new HorizontalAutoscaler(view);

    @AfterEach
    void close() {
        autoscaler.close();
        view.close();
        informers.close();
        cluster.close();
        time.close();
    }

    private void busyPod() {
        client.resource(new NodeBuilder().withNewMetadata().withName("node-a").endMetadata().build()).create();
        Deployment deployment = new DeploymentBuilder().withNewMetadata().withName("app").withNamespace("default")
                .endMetadata().withNewSpec().withReplicas(1).withNewSelector().addToMatchLabels("app", "a")
                .endSelector()
                .withNewTemplate().withNewMetadata().addToLabels("app", "a").endMetadata().withNewSpec()
                .addNewContainer().withName("main").withImage("i").endContainer().endSpec().endTemplate().endSpec()
                .build();
        client.resource(deployment).create();
        client.resource(new PodBuilder().withNewMetadata().withName("busy").withNamespace("default")
                .addToLabels("app", "a").endMetadata().withNewSpec().withNodeName("node-a").addNewContainer()
                .withName("main").withImage("i").withNewResources()
                .withRequests(Map.of("cpu", new Quantity("500m"))).endResources().endContainer().endSpec().build())
                .create();
        String before = Instant.now().minusSeconds(3600).toString();
        client.pods().inNamespace("default").withName("busy").editStatus(pod -> new PodBuilder(pod).editStatus()
                .withPhase("Running").withStartTime(before).addNewCondition().withType("Ready").withStatus("True")
                .withLastTransitionTime(before).endCondition().endStatus().build());
    }

    private static HorizontalPodAutoscaler half(String target) {
        return new HorizontalPodAutoscalerBuilder().withNewMetadata().withName(target).withNamespace("default")
                .endMetadata().withNewSpec().withMinReplicas(1).withMaxReplicas(10).withNewScaleTargetRef()
                .withApiVersion("apps/v1").withKind("Deployment").withName(target).endScaleTargetRef().addNewMetric()
                .withType("Resource").withNewResource().withName("cpu").withNewTarget().withType("Utilization")
                .withAverageUtilization(50).endTarget().endResource().endMetric().endSpec().build();
    }

    private String condition(String name, String type) {
        return client.autoscaling().v2().horizontalPodAutoscalers().inNamespace("default").withName(name).get()
                .getStatus().getConditions().stream().filter(one -> one.getType().equals(type))
                .map(HorizontalPodAutoscalerCondition::getReason).findFirst().orElse("");
    }

    @Test
    void aBusyPodGetsCompany() throws Exception {
        busyPod();
        client.resource(half("app")).create();
        assertThat(informers.awaitSync(Duration.ofSeconds(30))).isTrue();
        autoscaler.start();
        // 900m of 500m are 180 %, 3.6 times the target.
        eventuallyIgnoringExceptions(
                () -> assertThat(client.apps().deployments().inNamespace("default").withName("app").get().getSpec()
                        .getReplicas()).isEqualTo(4));
        eventuallyIgnoringExceptions(() -> assertThat(condition("app", "AbleToScale")).isEqualTo("SucceededRescale"));
        var status = client.autoscaling().v2().horizontalPodAutoscalers().inNamespace("default").withName("app").get()
                .getStatus();
        assertThat(status.getCurrentMetrics().getFirst().getResource().getCurrent().getAverageUtilization())
                .isBetween(170, 190);
        assertThat(status.getDesiredReplicas()).isEqualTo(4);
        assertThat(client.top().nodes().metrics("node-a").getUsage().get("cpu")).isNotNull()
                .satisfies(cpu -> assertThat(cpu.getNumericalAmount().doubleValue()).isBetween(1.7, 1.9));
    }

    @Test
    void reportsMissingScaleTarget() throws Exception {
        client.resource(half("nobody")).create();
        assertThat(informers.awaitSync(Duration.ofSeconds(30))).isTrue();
        autoscaler.start();
        eventuallyIgnoringExceptions(() -> assertThat(condition("nobody", "AbleToScale")).isEqualTo("FailedGetScale"));
    }
}

package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.TestNamespace.template;
import static dev.highlander.testsupport.Waits.eventually;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetBuilder;
import io.fabric8.kubernetes.api.model.apps.StatefulSetCondition;
import io.fabric8.kubernetes.api.model.autoscaling.v1.Scale;
import io.fabric8.kubernetes.api.model.autoscaling.v1.ScaleBuilder;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.Watch;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.fabric8.kubernetes.client.dsl.RollableScalableResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mirrors Kubernetes' StatefulSet conformance tests. A readiness gate controls each pod's health. */
@Tag("conformance")
@DisplayName("StatefulSet")
@ExtendWith(SharedCluster.class)
@Tag("integration")
class StatefulSetConformanceTest {
    private static final String BASIC = "Basic StatefulSet functionality ";
    private static final String GATE = "example.com/healthy";

    private final SimulatedCluster cluster;
    private TestNamespace here;

    StatefulSetConformanceTest(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void ownNamespace() {
        here = TestNamespace.in(cluster, "statefulset");
    }

    @Test
    @DisplayName(BASIC + "Scaling should happen in predictable order and halt if any stateful pod is unhealthy")
    void scalesInOrder() {
        List<String> log = new CopyOnWriteArrayList<>();
        try (Watch _ = here.client().pods().inNamespace(here.name()).watch(new PodEventLog(log))) {
            here.create(gated(set(1)).build());
            eventually(() -> assertThat(images()).hasSize(1));
            web().scale(3);
            processed();
            eventually(() -> assertThat(log).as("the first is not healthy").containsExactly("+web-0"));
            eventually(() -> {
                health(true);
                assertThat(web().require().getStatus().getReadyReplicas()).isEqualTo(3);
            });
            eventually(() -> assertThat(log).containsExactly("+web-0", "+web-1", "+web-2"));

            log.clear();
            health(false);
            eventually(() -> assertThat(web().require().getStatus().getReadyReplicas()).isNull());
            web().scale(0);
            processed();
            assertThat(log).as("none is healthy").isEmpty();
            eventually(() -> {
                health(true);
                assertThat(images()).isEmpty();
            });
            eventually(() -> assertThat(log).containsExactly("-web-2", "-web-1", "-web-0"));
        }
    }

    @Test
    @DisplayName(BASIC + "Burst scaling should run to completion even with unhealthy pods")
    void burstScales() {
        here.create(gated(set(1)).editSpec().withPodManagementPolicy("Parallel").endSpec().build());
        eventually(() -> assertThat(images()).hasSize(1));
        web().scale(3);
        eventually(() -> assertThat(images()).hasSize(3));
        assertThat(web().require().getStatus().getReadyReplicas()).isNull();
        web().scale(0);
        eventually(() -> assertThat(images()).isEmpty());
    }

    @Test
    @DisplayName(BASIC + "Should recreate evicted statefulset")
    void recreatesEvictedPod() {
        here.create(set(1).build());
        ready(1);
        Pod before = requireNonNull(pod("web-0"));
        here.client().pods().inNamespace(here.name()).withName("web-0").subresource("status").patch(
                PatchContext.of(PatchType.STRATEGIC_MERGE),
                "{\"status\":{\"phase\":\"Failed\",\"reason\":\"Evicted\"}}");
        eventually(() -> assertThat(pod("web-0")).isNotNull().satisfies(now -> {
            assertThat(now.getMetadata().getUid()).isNotEqualTo(before.getMetadata().getUid());
            assertThat(TestNamespace.serves(now)).isTrue();
        }));
    }

    @Test
    @DisplayName(BASIC + "should perform canary updates and phased rolling updates of template modifications")
    void updatesInPhases() {
        here.create(set(3).build());
        ready(3);
        String old = web().require().getStatus().getCurrentRevision();

        update("i:2", 3);
        processed();
        assertThat(images()).as("the partition is above all").doesNotContainValue("i:2");
        partition(2);
        eventually(() -> assertThat(images()).isEqualTo(Map.of("web-0", "i:1", "web-1", "i:1", "web-2", "i:2")));
        ready(3);
        here.client().pods().inNamespace(here.name()).delete();
        ready(3);
        eventually(() -> assertThat(images()).as("each comes back at its own revision")
                .isEqualTo(Map.of("web-0", "i:1", "web-1", "i:1", "web-2", "i:2")));
        assertThat(web().require().getStatus().getCurrentRevision()).isEqualTo(old);

        partition(1);
        eventually(() -> assertThat(images()).isEqualTo(Map.of("web-0", "i:1", "web-1", "i:2", "web-2", "i:2")));
        partition(0);
        eventually(() -> {
            var status = web().require().getStatus();
            assertThat(status.getCurrentRevision()).isEqualTo(status.getUpdateRevision()).isNotEqualTo(old);
            assertThat(status.getCurrentReplicas()).isEqualTo(3);
        });
    }

    @Test
    @DisplayName(BASIC + "should perform rolling updates and roll backs of template modifications")
    void updatesAndRollsBack() {
        here.create(set(3).build());
        ready(3);
        String first = web().require().getStatus().getCurrentRevision();
        List<String> log = new CopyOnWriteArrayList<>();
        try (Watch _ = here.client().pods().inNamespace(here.name()).watch(new PodEventLog(log))) {
            eventually(() -> assertThat(log).hasSize(3));
            log.clear();
            update("i:2", 0);
            complete();
            eventually(
                    () -> assertThat(log).containsExactly("-web-2", "+web-2", "-web-1", "+web-1", "-web-0", "+web-0"));
        }
        assertThat(images()).containsOnlyKeys("web-0", "web-1", "web-2").doesNotContainValue("i:1");

        update("i:1", 0);
        complete();
        assertThat(images()).doesNotContainValue("i:2");
        assertThat(web().require().getStatus().getCurrentRevision()).as("the first revision is back").isEqualTo(first);
        assertThat(here.client().apps().controllerRevisions().inNamespace(here.name()).list().getItems()).hasSize(2);
    }

    @Test
    @DisplayName(BASIC + "should have a working scale subresource")
    void scales() {
        here.create(set(1).build());
        ready(1);
        Scale scale = web().scale();
        assertThat(scale.getSpec().getReplicas()).isEqualTo(1);
        assertThat(scale.getStatus().getReplicas()).isEqualTo(1);
        web().scale(new ScaleBuilder(scale).editMetadata().withResourceVersion(null).endMetadata().editSpec()
                .withReplicas(2).endSpec().build());
        assertThat(web().require().getSpec().getReplicas()).isEqualTo(2);
        web().subresource("scale").patch(PatchContext.of(PatchType.JSON_MERGE), "{\"spec\":{\"replicas\":4}}");
        ready(4);
    }

    @Test
    @DisplayName(BASIC + "should list, patch and delete a collection of StatefulSets")
    void goTogether() {
        here.create(set(1).editMetadata().addToLabels("e2e", "yes").endMetadata().build());
        ready(1);
        var mine = here.client().apps().statefulSets().inNamespace(here.name()).withLabel("e2e", "yes");
        assertThat(mine.list().getItems()).hasSize(1);
        web().patch(PatchContext.of(PatchType.STRATEGIC_MERGE), """
                {"metadata":{"labels":{"test":"patched"}},"spec":{"replicas":2,"template":{"spec":{"containers":[
                {"name":"main","image":"i:2"}]}}}}""");
        eventually(() -> assertThat(images()).isEqualTo(Map.of("web-0", "i:2", "web-1", "i:2")));

        mine.delete();
        eventually(() -> {
            assertThat(mine.list().getItems()).isEmpty();
            assertThat(images()).isEmpty();
        });
    }

    @Test
    @DisplayName(BASIC + "should validate Statefulset Status endpoints")
    void statusMayBeWritten() {
        here.create(set(1).build());
        ready(1);
        RetryingEdits.statusEdited(web(),
                set -> new StatefulSetBuilder(set).editStatus().addNewCondition().withType("StatusUpdate")
                        .withStatus("True").withReason("E2E").endCondition().endStatus().build());
        web().scale(2);
        ready(2);
        assertThat(web().require().getStatus().getConditions()).extracting(StatefulSetCondition::getType)
                .containsExactly("StatusUpdate");
        StatefulSet patched = web().subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"status\":{\"conditions\":[{\"type\":\"StatusPatched\",\"status\":\"True\"}]}}");
        assertThat(patched.getStatus().getConditions()).extracting(StatefulSetCondition::getType)
                .containsExactly("StatusPatched");
    }

    /** Records pod creations and deletions from a watch, so it lags slightly. */
    private record PodEventLog(List<String> log) implements Watcher<Pod> {
        @Override
        public void eventReceived(Action action, Pod pod) {
            if (action == Action.ADDED || action == Action.DELETED) {
                log.add((action == Action.ADDED ? "+" : "-") + pod.getMetadata().getName());
            }
        }

        @Override
        public void onClose(WatcherException cause) {
            log.add("watch closed: " + cause.getMessage());
        }
    }

    private static StatefulSetBuilder set(int replicas) {
        return new StatefulSetBuilder().withNewMetadata().withName("web").endMetadata().withNewSpec()
                .withReplicas(replicas).withServiceName("web").withNewSelector().addToMatchLabels("app", "web")
                .endSelector().withTemplate(template("web", "i:1")).endSpec();
    }

    private static StatefulSetBuilder gated(StatefulSetBuilder set) {
        return set.editSpec().editTemplate().editSpec().addNewReadinessGate(GATE).endSpec().endTemplate().endSpec();
    }

    /** Sets the readiness gate of all existing pods. */
    private void health(boolean good) {
        for (Pod pod : here.pods("web")) {
            try {
                here.client().pods().inNamespace(here.name()).withName(pod.getMetadata().getName())
                        .subresource("status").patch(PatchContext.of(PatchType.STRATEGIC_MERGE),
                                "{\"status\":{\"conditions\":[{\"type\":\"" + GATE + "\",\"status\":\""
                                        + (good ? "True" : "False") + "\"}]}}");
            } catch (KubernetesClientException e) {
                assertThat(e.getCode()).as("it may have gone meanwhile: " + e.getMessage()).isEqualTo(404);
            }
        }
    }

    private void update(String image, int partition) {
        web().patch(PatchContext.of(PatchType.STRATEGIC_MERGE), "{\"spec\":{\"updateStrategy\":{\"rollingUpdate\":"
                + "{\"partition\":" + partition + "}},\"template\":{\"spec\":{\"containers\":[{\"name\":\"main\","
                + "\"image\":\"" + image + "\"}]}}}}");
    }

    private void partition(int partition) {
        web().patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"spec\":{\"updateStrategy\":{\"rollingUpdate\":{\"partition\":" + partition + "}}}}");
    }

    private void ready(int replicas) {
        eventually(() -> assertThat(web().require().getStatus()).satisfies(status -> {
            assertThat(status.getObservedGeneration()).isEqualTo(web().require().getMetadata().getGeneration());
            assertThat(status.getReadyReplicas()).isEqualTo(replicas);
            assertThat(status.getReplicas()).isEqualTo(replicas);
        }));
    }

    /** Waits until the controller has observed the latest generation and finished its writes. */
    private void processed() {
        eventually(() -> assertThat(web().require()).satisfies(set -> assertThat(
                set.getStatus().getObservedGeneration()).isEqualTo(set.getMetadata().getGeneration())));
    }

    private void complete() {
        eventually(() -> assertThat(web().require()).satisfies(set -> {
            assertThat(set.getStatus().getObservedGeneration()).isEqualTo(set.getMetadata().getGeneration());
            assertThat(set.getStatus().getCurrentRevision()).isEqualTo(set.getStatus().getUpdateRevision());
            assertThat(set.getStatus().getReadyReplicas()).isEqualTo(set.getSpec().getReplicas());
        }));
    }

    /** The images of all pods, including terminating ones. */
    private Map<String, String> images() {
        Map<String, String> images = new TreeMap<>();
        here.client().pods().inNamespace(here.name()).list().getItems().forEach(pod -> images.put(
                pod.getMetadata().getName(), pod.getSpec().getContainers().getFirst().getImage()));
        return images;
    }

    private @Nullable Pod pod(String name) {
        return here.client().pods().inNamespace(here.name()).withName(name).get();
    }

    private RollableScalableResource<StatefulSet> web() {
        return here.client().apps().statefulSets().inNamespace(here.name()).withName("web");
    }
}

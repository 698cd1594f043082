package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.RetryingEdits.edited;
import static dev.highlander.controlplane.conformance.TestNamespace.template;
import static dev.highlander.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetBuilder;
import io.fabric8.kubernetes.api.model.apps.DaemonSetCondition;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mirrors Kubernetes' DaemonSet conformance tests. */
@Tag("conformance")
@DisplayName("Daemon set")
@ExtendWith(SharedCluster.class)
@Tag("integration")
class DaemonSetConformanceTest {
    private final SimulatedCluster cluster;
    private TestNamespace here;

    DaemonSetConformanceTest(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void ownNamespace() {
        here = TestNamespace.in(cluster, "daemonset");
    }

    @Test
    @DisplayName("should run and stop simple daemon")
    void runsOnEveryNode() {
        here.create(set().build());
        everywhere();
        Pod one = here.pods("agent").getFirst();
        here.client().resource(one).delete();
        eventually(() -> assertThat(uids()).doesNotContainValue(one.getMetadata().getUid()));
        everywhere();
        agent().delete();
        eventually(() -> assertThat(here.client().pods().inNamespace(here.name()).list().getItems()).isEmpty());
    }

    @Test
    @DisplayName("should run and stop complex daemon")
    void followsLabelsOfNodes() {
        here.create(set().editSpec().editTemplate().editSpec().addToNodeSelector("colour", "blue").endSpec()
                .endTemplate().endSpec().build());
        eventually(() -> assertThat(agent().require().getStatus().getObservedGeneration()).isEqualTo(1));
        assertThat(here.pods("agent")).isEmpty();
        try {
            paint("blue");
            eventually(() -> assertThat(serving()).containsExactly("node-b"));
            paint("green");
            eventually(() -> assertThat(here.pods("agent")).isEmpty());
            agent().patch(PatchContext.of(PatchType.STRATEGIC_MERGE),
                    "{\"spec\":{\"template\":{\"spec\":{\"nodeSelector\":{\"colour\":\"green\"}}}}}");
            eventually(() -> assertThat(serving()).containsExactly("node-b"));
        } finally {
            edited(here.client().nodes().withName("node-b"), node -> new NodeBuilder(node).editMetadata()
                    .removeFromLabels("colour").endMetadata().build());
        }
    }

    @Test
    @DisplayName("should retry creating failed daemon pods")
    void replacesFailedPods() {
        here.create(set().build());
        everywhere();
        Pod one = here.pods("agent").getFirst();
        here.client().pods().inNamespace(here.name()).withName(one.getMetadata().getName()).subresource("status")
                .patch(PatchContext.of(PatchType.STRATEGIC_MERGE), "{\"status\":{\"phase\":\"Failed\"}}");
        eventually(() -> assertThat(uids()).doesNotContainValue(one.getMetadata().getUid()));
        everywhere();
        eventually(() -> assertThat(here.client().v1().events().inNamespace(here.name()).list().getItems())
                .anySatisfy(event -> assertThat(event.getReason()).isEqualTo("FailedDaemonPod")));
    }

    @Test
    @DisplayName("should update pod when spec was updated and update strategy is RollingUpdate")
    void updates() {
        here.create(set().build());
        everywhere();
        image("i:2", "");
        eventually(() -> assertThat(here.pods("agent")).hasSize(3).allSatisfy(pod -> {
            assertThat(pod.getSpec().getContainers().getFirst().getImage()).isEqualTo("i:2");
            assertThat(pod.getMetadata().getLabels()).containsEntry("pod-template-generation", "2");
        }));
        everywhere();
        assertThat(here.client().apps().controllerRevisions().inNamespace(here.name()).list().getItems())
                .extracting(revision -> revision.getRevision()).containsExactlyInAnyOrder(1L, 2L);
    }

    @Test
    @DisplayName("should rollback without unnecessary restarts")
    void rollbackReplacesOnlyUpdatedPods() {
        here.create(set().build());
        everywhere();
        Map<String, String> before = uids();
        image("i:broken", "stuck");
        eventually(() -> assertThat(here.pods("agent")).filteredOn(
                pod -> pod.getSpec().getContainers().getFirst().getImage().equals("i:broken")).hasSize(1));
        Map<String, String> during = uids();

        image("i:1", "");
        everywhere();
        Map<String, String> after = uids();
        assertThat(before.entrySet().stream().filter(one -> one.getValue().equals(after.get(one.getKey()))))
                .as("pods that were never updated").hasSize(2);
        assertThat(during.values()).doesNotContainAnyElementsOf(after.values().stream()
                .filter(uid -> !before.containsValue(uid)).toList());
        assertThat(here.client().apps().controllerRevisions().inNamespace(here.name()).list().getItems()).hasSize(2);
    }

    @Test
    @DisplayName("should list and delete a collection of DaemonSets")
    void goTogether() {
        here.create(set().editMetadata().addToLabels("e2e", "yes").endMetadata().build());
        everywhere();
        var mine = here.client().apps().daemonSets().inNamespace(here.name()).withLabel("e2e", "yes");
        assertThat(mine.list().getItems()).hasSize(1);
        mine.delete();
        eventually(() -> {
            assertThat(mine.list().getItems()).isEmpty();
            assertThat(here.client().pods().inNamespace(here.name()).list().getItems()).isEmpty();
        });
    }

    @Test
    @DisplayName("should verify changes to a daemon set status")
    void statusMayBeWritten() {
        here.create(set().build());
        eventually(() -> assertThat(agent().require().getStatus().getNumberAvailable()).isEqualTo(3));
        RetryingEdits.statusEdited(agent(),
                set -> new DaemonSetBuilder(set).editStatus().addNewCondition().withType("StatusUpdate")
                        .withStatus("True").withReason("E2E").endCondition().endStatus().build());
        image("i:2", "");
        eventually(() -> assertThat(agent().require().getStatus()).satisfies(status -> {
            assertThat(status.getObservedGeneration()).isEqualTo(2);
            assertThat(status.getUpdatedNumberScheduled()).isEqualTo(3);
        }));
        assertThat(agent().require().getStatus().getConditions()).extracting(DaemonSetCondition::getType)
                .containsExactly("StatusUpdate");
        DaemonSet patched = agent().subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"status\":{\"conditions\":[{\"type\":\"StatusPatched\",\"status\":\"True\"}]}}");
        assertThat(patched.getStatus().getConditions()).extracting(DaemonSetCondition::getType)
                .containsExactly("StatusPatched");
    }

    static DaemonSetBuilder set() {
        return new DaemonSetBuilder().withNewMetadata().withName("agent").endMetadata().withNewSpec()
                .withNewSelector().addToMatchLabels("app", "agent").endSelector()
                .withTemplate(template("agent", "i:1")).endSpec();
    }

    private void everywhere() {
        eventually(() -> {
            assertThat(serving()).containsExactlyElementsOf(SimulatedCluster.NODES);
            DaemonSet set = agent().require();
            assertThat(set.getStatus().getObservedGeneration()).isEqualTo(set.getMetadata().getGeneration());
            assertThat(set.getStatus().getNumberAvailable()).isEqualTo(SimulatedCluster.NODES.size());
        });
    }

    private List<String> serving() {
        return here.pods("agent").stream().filter(TestNamespace::serves).map(pod -> pod.getSpec().getNodeName())
                .sorted().toList();
    }

    private Map<String, String> uids() {
        return here.pods("agent").stream().filter(pod -> pod.getSpec().getNodeName() != null)
                .collect(Collectors.toMap(pod -> pod.getSpec().getNodeName(), pod -> pod.getMetadata().getUid(),
                        (one, _) -> one));
    }

    private void image(String image, String outcome) {
        agent().patch(PatchContext.of(PatchType.STRATEGIC_MERGE), "{\"spec\":{\"template\":{\"metadata\":{\"labels\":{"
                + "\"outcome\":" + (outcome.isEmpty() ? "null" : "\"" + outcome + "\"") + "}},"
                + "\"spec\":{\"containers\":[{\"name\":\"main\",\"image\":\"" + image + "\"}]}}}}");
    }

    private void paint(String colour) {
        here.client().nodes().withName("node-b").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\":{\"labels\":{\"colour\":\"" + colour + "\"}}}");
    }

    private Resource<DaemonSet> agent() {
        return here.client().apps().daemonSets().inNamespace(here.name()).withName("agent");
    }
}

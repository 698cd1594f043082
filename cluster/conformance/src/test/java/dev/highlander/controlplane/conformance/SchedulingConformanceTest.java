package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.RetryingEdits.edited;
import static dev.highlander.controlplane.conformance.TestNamespace.serves;
import static dev.highlander.controlplane.conformance.TestNamespace.template;
import static dev.highlander.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodCondition;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mirrors Kubernetes' scheduling conformance tests. */
@Tag("conformance")
@DisplayName("SchedulerPredicates")
@ExtendWith(SharedCluster.class)
@Tag("integration")
class SchedulingConformanceTest {
    private static final String NODE = SimulatedCluster.NODES.getLast();
    private static final String LABEL = "conformance.test/chosen";
    private static final String DONGLE = "conformance.test/dongle";

    private final SimulatedCluster cluster;
    private TestNamespace here;

    SchedulingConformanceTest(SimulatedCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void ownNamespace() {
        here = TestNamespace.in(cluster, "predicates");
    }

    @AfterEach
    void leaveTheNodeAsItWas() {
        edited(cluster.client().nodes().withName(NODE),
                node -> new NodeBuilder(node).editMetadata().removeFromLabels(LABEL).endMetadata().build());
    }

    @Test
    @DisplayName("validates resource limits of pods that are allowed to run")
    void resourcesOfANodeAreNotGivenTwice() {
        ExtendedResource dongles = new ExtendedResource(cluster.client(), NODE, DONGLE);
        dongles.offer(5);
        Pod first = pod("first", pod -> dongles.ask(pod, 3));
        eventually(() -> assertThat(here.now(first).getSpec().getNodeName()).isEqualTo(NODE));

        Pod second = pod("second", pod -> dongles.ask(pod, 3));
        eventually(() -> assertThat(scheduled(here.now(second)).getMessage()).contains("Insufficient " + DONGLE));
        here.client().resource(first).withGracePeriod(0).delete();
        eventually(() -> assertThat(here.now(second).getSpec().getNodeName()).isEqualTo(NODE));
        dongles.withdraw();
    }

    @Test
    @DisplayName("validates that NodeSelector is respected if matching")
    void goesWhereItsSelectorSays() {
        edited(cluster.client().nodes().withName(NODE),
                node -> new NodeBuilder(node).editMetadata().addToLabels(LABEL, "yes").endMetadata().build());

        Pod pod = pod("chosen", one -> one.editSpec().addToNodeSelector(LABEL, "yes").endSpec());
        eventually(() -> {
            assertThat(here.now(pod).getSpec().getNodeName()).isEqualTo(NODE);
            assertThat(serves(here.now(pod))).isTrue();
        });
    }

    @Test
    @DisplayName("validates that NodeSelector is respected if not matching")
    void staysWhereNoNodeIsAsItsSelectorSays() {
        Pod pod = pod("lost", one -> one.editSpec().addToNodeSelector(LABEL, "never").endSpec());

        eventually(() -> {
            PodCondition condition = scheduled(here.now(pod));
            assertThat(condition.getStatus()).isEqualTo("False");
            assertThat(condition.getReason()).isEqualTo("Unschedulable");
            assertThat(condition.getMessage()).contains("node(s) didn't match Pod's node affinity/selector");
            assertThat(here.client().v1().events().inNamespace(here.name()).list().getItems())
                    .anySatisfy(event -> assertThat(event.getReason()).isEqualTo("FailedScheduling"));
        });
        assertThat(here.now(pod).getSpec().getNodeName()).isNull();
    }

    @Test
    @DisplayName("validates that there exists conflict between pods with same hostPort and protocol but one using 0.0.0.0 hostIP")
    void aPortOnEveryAddressIsThatPortOnEach() {
        Pod first = pod("everywhere", port(null));
        eventually(() -> assertThat(here.now(first).getSpec().getNodeName()).isEqualTo(NODE));

        Pod second = pod("loopback", port("127.0.0.1"));
        eventually(() -> assertThat(scheduled(here.now(second)).getMessage())
                .contains("node(s) didn't have free ports for the requested pod ports"));
        assertThat(here.now(second).getSpec().getNodeName()).isNull();
    }

    private Pod pod(String name, UnaryOperator<PodBuilder> change) {
        return here.create(change.apply(new PodBuilder().withNewMetadata().withName(name).endMetadata()
                .withSpec(template("app", "i:1").getSpec())).build());
    }

    private static UnaryOperator<PodBuilder> port(@Nullable String address) {
        return pod -> pod.editSpec().withNodeSelector(Map.of("kubernetes.io/hostname", NODE)).editFirstContainer()
                .addNewPort().withContainerPort(8080).withHostPort(54322).withHostIP(address).withProtocol("TCP")
                .endPort().endContainer().endSpec();
    }

    static PodCondition scheduled(Pod pod) {
        return pod.getStatus().getConditions().stream().filter(one -> one.getType().equals("PodScheduled")).findFirst()
                .orElseGet(PodCondition::new);
    }
}

package dev.highlander.controlplane.conformance;

import static dev.highlander.controlplane.conformance.RetryingEdits.edited;
import static dev.highlander.controlplane.conformance.TestNamespace.serves;
import static dev.highlander.controlplane.conformance.TestNamespace.template;
import static dev.highlander.testsupport.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import io.fabric8.kubernetes.api.model.scheduling.v1.PriorityClassBuilder;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** Mirrors Kubernetes' preemption conformance tests. */
@Tag("conformance")
@DisplayName("SchedulerPreemption")
@ExtendWith(SharedCluster.class)
@Tag("integration")
class PreemptionConformanceTest {
    private static final String NODE = SimulatedCluster.NODES.getFirst();
    private static final List<String> CLASSES = List.of("conformance-low", "conformance-middle", "conformance-high");

    private final SimulatedCluster cluster;
    private final ExtendedResource seats;
    private TestNamespace here;

    PreemptionConformanceTest(SimulatedCluster cluster) {
        this.cluster = cluster;
        this.seats = new ExtendedResource(cluster.client(), NODE, "conformance.test/seat");
    }

    @BeforeEach
    void classesAndSeats() {
        here = TestNamespace.in(cluster, "preemption");
        for (int i = 0; i < CLASSES.size(); i++) {
            here.client().scheduling().v1().priorityClasses().resource(new PriorityClassBuilder().withNewMetadata()
                    .withName(CLASSES.get(i)).endMetadata().withValue(1 + i).build()).create();
        }
        seats.offer(5);
    }

    @AfterEach
    void leaveNothing() {
        CLASSES.forEach(name -> here.client().scheduling().v1().priorityClasses().withName(name).delete());
        here.client().namespaces().withName(here.name()).delete();
        seats.withdraw();
    }

    @Test
    @DisplayName("validates basic preemption works")
    void theLeastImportantPodMakesRoom() {
        Pod low = placed("low", "conformance-low", 3);
        Pod middle = placed("middle", "conformance-middle", 2);

        Pod high = placed("high", "conformance-high", 3);
        eventually(() -> assertThat(here.client().resource(low).get()).isNull());
        assertThat(here.now(middle).getMetadata().getDeletionTimestamp()).isNull();
        assertThat(here.now(high).getSpec().getNodeName()).isEqualTo(NODE);
    }

    @Test
    @DisplayName("validates lower priority pod preemption by critical pod")
    void aCriticalPodGetsItsRoom() {
        Pod low = placed("low", "conformance-high", 5);

        Pod critical = here.client().pods().inNamespace("kube-system").resource(pod("critical-" + here.name(),
                "system-cluster-critical", 5)).create();
        eventually(() -> {
            assertThat(here.client().resource(low).get()).isNull();
            assertThat(here.client().resource(critical).require().getSpec().getNodeName()).isEqualTo(NODE);
        });
        here.client().resource(critical).withGracePeriod(0).delete();
    }

    @Test
    @DisplayName("validates pod disruption condition is added to the preempted pod")
    void aVictimSaysWhyItHadToGo() {
        Pod victim = here.create(new PodBuilder(pod("victim", "conformance-low", 5)).editMetadata()
                .addToFinalizers("conformance.test/held").endMetadata().build());
        eventually(() -> assertThat(here.now(victim).getSpec().getNodeName()).isEqualTo(NODE));

        here.create(pod("high", "conformance-high", 5));
        eventually(() -> {
            assertThat(here.now(victim).getMetadata().getDeletionTimestamp()).isNotNull();
            assertThat(here.now(victim).getStatus().getConditions()).anySatisfy(condition -> {
                assertThat(condition.getType()).isEqualTo("DisruptionTarget");
                assertThat(condition.getStatus()).isEqualTo("True");
                assertThat(condition.getReason()).isEqualTo("PreemptionByScheduler");
            });
        });
        edited(here.client().pods().inNamespace(here.name()).withName(victim.getMetadata().getName()),
                pod -> new PodBuilder(pod).editMetadata()
                        .withFinalizers(List.of()).endMetadata().build());
    }

    /** Kubernetes lists this test under {@code SchedulerPreemption PreemptionExecutionPath}. */
    @Test
    @DisplayName("runs ReplicaSets to verify preemption running path")
    void replicaSetsOfGrowingImportanceTakeEachOthersRoom() {
        ReplicaSet low = here.create(replicas("low", "conformance-low", 3));
        ReplicaSet middle = here.create(replicas("middle", "conformance-middle", 2));
        eventually(() -> {
            assertThat(here.now(low).getStatus().getReadyReplicas()).isEqualTo(3);
            assertThat(here.now(middle).getStatus().getReadyReplicas()).isEqualTo(2);
        });

        ReplicaSet high = here.create(replicas("high", "conformance-high", 2));
        eventually(() -> {
            assertThat(here.now(high).getStatus().getReadyReplicas()).isEqualTo(2);
            assertThat(here.now(low).getStatus().getReadyReplicas()).isEqualTo(1);
            assertThat(here.pods("low")).as("two wait for room").hasSize(3);
        });
        // The victims are as few, and of as low a priority, as possible.
        assertThat(here.now(middle).getStatus().getReadyReplicas()).isEqualTo(2);
    }

    private Pod placed(String name, String priorityClass, int amount) {
        Pod pod = here.create(pod(name, priorityClass, amount));
        eventually(() -> assertThat(serves(here.now(pod))).isTrue());
        return pod;
    }

    private Pod pod(String name, String priorityClass, int amount) {
        return seats.ask(new PodBuilder().withNewMetadata().withName(name).endMetadata()
                .withSpec(template("app", "i:1").getSpec()).editSpec().withPriorityClassName(priorityClass).endSpec(),
                amount).build();
    }

    private ReplicaSet replicas(String name, String priorityClass, int count) {
        return new ReplicaSetBuilder().withNewMetadata().withName(name).endMetadata().withNewSpec()
                .withReplicas(count).withNewSelector().addToMatchLabels("app", name).endSelector()
                .withTemplate(template(name, "i:1")).editTemplate().editSpec().withPriorityClassName(priorityClass)
                .editFirstContainer().withResources(seats.asked(1)).endContainer().endSpec().endTemplate().endSpec()
                .build();
    }
}

package dev.highlander.controlplane.controllers.replica;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.controllers.replica.ReplicaDecisions.Step;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;
import io.fabric8.kubernetes.api.model.apps.ReplicaSetBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;

class ReplicaDecisionsTest {
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

    @Test
    void missingPodsAreCreatedAndSurplusOnesDeleted() {
        List<Pod> pods = List.of(ready("a", 10), ready("b", 10));

        assertThat(step(wanted(3, 0), pods)).isEqualTo(new Step.Create(1));
        assertThat(step(wanted(2, 0), pods)).isEqualTo(new Step.Keep());
        assertThat(step(wanted(0, 0), pods)).isEqualTo(new Step.Delete(pods));
    }

    @Test
    void podsGoInTheOrderOfTheirUse() {
        List<Pod> inOrder = List.of(
                with(ready("unassigned", 9), pod -> pod.editSpec().withNodeName(null).endSpec()),
                with(ready("pending", 9), pod -> pod.editStatus().withPhase("Pending").endStatus()),
                with(ready("not ready", 9), pod -> pod.editStatus().withConditions().endStatus()),
                with(ready("cheap", 9), pod -> pod.editMetadata()
                        .addToAnnotations(DeletionOrder.COST, "-5").endMetadata()),
                with(ready("beside another", 900), pod -> pod.editSpec().withNodeName("full").endSpec()),
                ready("young", 9),
                with(ready("restarted", 900), pod -> pod.editStatus().addNewContainerStatus().withRestartCount(3)
                        .endContainerStatus().endStatus()),
                ready("old", 900),
                with(ready("dear", 9), pod -> pod.editMetadata()
                        .addToAnnotations(DeletionOrder.COST, "5").endMetadata()));
        List<Pod> related = new ArrayList<>(inOrder);
        related.add(with(ready("of the next replica set", 9), pod -> pod.editSpec().withNodeName("full").endSpec()));
        for (int count = 1; count < inOrder.size(); count++) {
            List<Pod> mixed = new ArrayList<>(inOrder);
            Collections.rotate(mixed, count);

            assertThat(DeletionOrder.first(mixed, related, count, NOW)).isEqualTo(inOrder.subList(0, count));
        }
    }

    @Test
    void aPodBecomesAvailableAfterItHasBeenReadyForLongEnough() {
        List<Pod> pods = List.of(ready("a", 4), ready("b", 7), ready("c", 10));
        DesiredReplicas wanted = wanted(3, 10);

        ReplicaStatus status = ReplicaDecisions.status(wanted, pods, null, NOW);
        assertThat(status.ready()).isEqualTo(3);
        assertThat(status.available()).isEqualTo(1);
        assertThat(ReplicaDecisions.nextAvailable(wanted, pods, NOW)).contains(Duration.ofSeconds(3));
        assertThat(ReplicaDecisions.nextAvailable(wanted(3, 0), pods, NOW)).isEmpty();
    }

    @Test
    void aFailureIsReportedOnceUntilItIsOver() {
        ReplicaStatus failed = ReplicaDecisions.status(wanted(1, 0), List.of(), "exceeded quota", NOW);
        assertThat(failed.conditions()).singleElement().satisfies(condition -> {
            assertThat(condition.getType()).isEqualTo("ReplicaFailure");
            assertThat(condition.getReason()).isEqualTo("FailedCreate");
            assertThat(condition.getMessage()).isEqualTo("exceeded quota");
        });

        ReplicaSets kind = new ReplicaSets();
        DesiredReplicas later = kind.read(kind.with(set(1, 0), failed));
        assertThat(ReplicaDecisions.status(later, List.of(), "still", NOW.plusSeconds(9))).isEqualTo(failed);
        assertThat(ReplicaDecisions.status(later, List.of(ready("a", 1)), null, NOW).conditions()).isEmpty();
    }

    private static Step step(DesiredReplicas wanted, List<Pod> pods) {
        return ReplicaDecisions.step(wanted, pods, () -> pods, NOW);
    }

    private static DesiredReplicas wanted(int replicas, int minReady) {
        return new ReplicaSets().read(set(replicas, minReady));
    }

    private static ReplicaSet set(int replicas, int minReady) {
        return new ReplicaSetBuilder().withNewMetadata().withName("r").withGeneration(1L).endMetadata().withNewSpec()
                .withReplicas(replicas).withMinReadySeconds(minReady).withNewTemplate().endTemplate().endSpec().build();
    }

    /** A pod alone on its node, ready since its creation so many seconds ago. */
    private static Pod ready(String name, int seconds) {
        String since = NOW.minusSeconds(seconds).toString();
        return new PodBuilder().withNewMetadata().withName(name).withUid(name).withCreationTimestamp(since)
                .endMetadata().withNewSpec().withNodeName("node of " + name).endSpec().withNewStatus()
                .withPhase("Running")
                .addNewCondition().withType("Ready").withStatus("True").withLastTransitionTime(since).endCondition()
                .endStatus().build();
    }

    private static Pod with(Pod pod, UnaryOperator<PodBuilder> change) {
        return change.apply(new PodBuilder(pod)).build();
    }
}

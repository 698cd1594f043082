package dev.highlander.controlplane.controllers.disruption;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.fabric8.kubernetes.api.model.Condition;
import io.fabric8.kubernetes.api.model.IntOrString;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetBuilder;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudgetSpecBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class BudgetStatusTest {
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

    @Test
    void partsAreRoundedInFavourOfTheApplicationOrOfTheBudgetAsKubernetesDoes() {
        assertThat(RequiredPods
                .of(new PodDisruptionBudgetSpecBuilder().withMinAvailable(new IntOrString("50%")).build(), 0, 7))
                .isEqualTo(new RequiredPods(7, 4));
        assertThat(
                RequiredPods.of(new PodDisruptionBudgetSpecBuilder().withMaxUnavailable(new IntOrString("50%")).build(),
                        0, 7))
                .isEqualTo(new RequiredPods(7, 3));
        assertThat(RequiredPods.of(new PodDisruptionBudgetSpecBuilder().withMaxUnavailable(new IntOrString(9)).build(),
                0, 7))
                .isEqualTo(new RequiredPods(7, 0));
        assertThat(RequiredPods.of(new PodDisruptionBudgetSpecBuilder().withMinAvailable(new IntOrString(2)).build(), 3,
                0))
                .isEqualTo(new RequiredPods(3, 2));
    }

    @Test
    void anEvictedPodDoesNotCountUntilItsTimeIsOver() {
        PodDisruptionBudget budget = budget(Map.of("a", NOW.minusSeconds(60).toString()));
        List<Pod> pods = List.of(pod("a"), pod("b"), pod("c"));
        BudgetStatus soon = BudgetStatus.of(budget, pods, new RequiredPods(3, 1), NOW);
        assertThat(soon.status().getCurrentHealthy()).isEqualTo(2);
        assertThat(soon.status().getDisruptionsAllowed()).isEqualTo(1);
        assertThat(soon.status().getDisruptedPods()).containsOnlyKeys("a");
        assertThat(soon.next()).isEqualTo(NOW.plusSeconds(60));

        BudgetStatus late = BudgetStatus.of(budget, pods, new RequiredPods(3, 1), NOW.plus(Duration.ofSeconds(60)));
        assertThat(late.status().getCurrentHealthy()).isEqualTo(3);
        assertThat(late.status().getDisruptedPods()).isEmpty();
        assertThat(late.overstaying()).extracting(pod -> pod.getMetadata().getName()).containsExactly("a");
        assertThat(late.next()).isNull();
    }

    @Test
    void theConditionKeepsItsTimeAsLongAsItsAnswer() {
        PodDisruptionBudget budget = budget(Map.of());
        budget.setStatus(BudgetStatus.of(budget, List.of(pod("a"), pod("b")), new RequiredPods(2, 1), NOW).status());
        BudgetStatus same = BudgetStatus.of(budget, List.of(pod("a"), pod("b")), new RequiredPods(2, 1),
                NOW.plusSeconds(9));
        assertThat(same.status()).isEqualTo(budget.getStatus());
        BudgetStatus other = BudgetStatus.of(budget, List.of(pod("a")), new RequiredPods(2, 1), NOW.plusSeconds(9));
        assertThat(other.status().getConditions()).extracting(Condition::getReason, Condition::getLastTransitionTime)
                .containsExactly(tuple("InsufficientPods", "2026-01-01T12:00:09Z"));
    }

    private static PodDisruptionBudget budget(Map<String, String> evicted) {
        return new PodDisruptionBudgetBuilder().withNewMetadata().withName("b").withGeneration(1L).endMetadata()
                .withNewSpec().endSpec().withNewStatus().withDisruptedPods(evicted).endStatus().build();
    }

    private static Pod pod(String name) {
        return new PodBuilder().withNewMetadata().withName(name).endMetadata().withNewStatus().addNewCondition()
                .withType("Ready").withStatus("True").endCondition().endStatus().build();
    }
}

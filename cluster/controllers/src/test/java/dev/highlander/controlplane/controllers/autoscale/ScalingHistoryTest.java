package dev.highlander.controlplane.controllers.autoscale;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.controllers.autoscale.ScalingHistory.Allowed;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBehavior;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBehaviorBuilder;
import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ScalingHistoryTest {
    private final ScalingHistory history = new ScalingHistory();
    private Instant now = Instant.parse("2026-01-01T00:00:00Z");

    private Allowed after(int seconds, @Nullable HorizontalPodAutoscalerBehavior behavior, int current, int wanted) {
        now = now.plusSeconds(seconds);
        return history.allow(behavior, current, wanted, 1, 100, now);
    }

    @Test
    void aNumberGoesDownOnlyToTheHighestOfTheLastFiveMinutes() {
        assertThat(after(0, null, 8, 8).replicas()).isEqualTo(8);
        Allowed held = after(60, null, 8, 2);
        assertThat(held.replicas()).isEqualTo(8);
        assertThat(held.able().reason()).isEqualTo("ScaleDownStabilized");
        assertThat(after(180, null, 8, 3).replicas()).isEqualTo(8);
        assertThat(after(61, null, 8, 2).replicas()).isEqualTo(3);
    }

    @Test
    void withoutRulesATargetAtMostDoubles() {
        assertThat(after(0, null, 1, 50).replicas()).isEqualTo(4);
        Allowed held = after(15, null, 4, 50);
        assertThat(held.replicas()).isEqualTo(8);
        assertThat(held.limited()).isTrue();
        assertThat(held.limit().reason()).isEqualTo("ScaleUpLimit");
        assertThat(after(15, null, 80, 200).limit().reason()).isEqualTo("TooManyReplicas");
    }

    @Test
    void policiesLimitScalingPerPeriod() {
        HorizontalPodAutoscalerBehavior slow = new HorizontalPodAutoscalerBehaviorBuilder().withNewScaleUp()
                .withStabilizationWindowSeconds(0).withSelectPolicy("Max").addNewPolicy().withType("Pods").withValue(2)
                .withPeriodSeconds(60).endPolicy().endScaleUp().withNewScaleDown().withStabilizationWindowSeconds(0)
                .withSelectPolicy("Min").addNewPolicy().withType("Percent").withValue(50).withPeriodSeconds(60)
                .endPolicy().addNewPolicy().withType("Pods").withValue(1).withPeriodSeconds(60).endPolicy()
                .endScaleDown().build();
        assertThat(after(0, slow, 4, 10).replicas()).isEqualTo(6);
        history.changed(4, 6, now);
        assertThat(after(30, slow, 6, 10).replicas()).isEqualTo(6);
        assertThat(after(31, slow, 6, 10).replicas()).isEqualTo(8);
        history.changed(6, 8, now);
        assertThat(after(61, slow, 8, 1).replicas()).isEqualTo(7);
    }

    @Test
    void scalingDownCanBeSwitchedOff() {
        HorizontalPodAutoscalerBehavior never = new HorizontalPodAutoscalerBehaviorBuilder().withNewScaleDown()
                .withStabilizationWindowSeconds(0).withSelectPolicy("Disabled").addNewPolicy().withType("Pods")
                .withValue(1).withPeriodSeconds(60).endPolicy().endScaleDown().build();
        assertThat(after(0, never, 5, 1).replicas()).isEqualTo(5);
    }
}

package dev.highlander.controlplane.node.fleet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;

class PodCourseTest {
    @Test
    void aSpanIsATimeOrARangeOfThem() {
        assertThat(Span.parse("250ms")).isEqualTo(new Span(Duration.ofMillis(250), Duration.ofMillis(250)));
        assertThat(Span.parse("2s..1m")).isEqualTo(new Span(Duration.ofSeconds(2), Duration.ofMinutes(1)));
        assertThat(Span.parse("2s..1m").pick(new SplittableRandom(1))).isBetween(Duration.ofSeconds(2),
                Duration.ofMinutes(1));
        for (String wrong : List.of("", "2", "-2s", "5s..2s", "2s..", "2 days")) {
            assertThatThrownBy(() -> Span.parse(wrong)).as(wrong).hasMessage("'" + wrong
                    + "': expected a time such as 500ms, 2s or 1m, or a range of them such as 2s..5s");
        }
    }

    @Test
    void aPodSaysMoreThanTheRuleThatMatchesIt() {
        PodCourse slow = new PodCourse(Span.parse("9s"), Span.NONE, Optional.empty(), 0, 0, Span.NONE);
        Simulation simulation = new Simulation(List.of(), List.of(new Simulation.PodRule(Map.of("app", "slow"), slow)));

        assertThat(simulation.course(pod(Map.of(), Map.of()))).isEqualTo(PodCourse.STEADY);
        assertThat(simulation.course(pod(Map.of("app", "slow"), Map.of()))).isEqualTo(slow);
        assertThat(simulation.course(pod(Map.of("app", "slow", "outcome", "fail"),
                Map.of("simulation.highlander.plexobject.io/ready", "1s", "other", "x"))))
                .isEqualTo(new PodCourse(Span.parse("9s"), Span.parse("1s"), Optional.of(Span.NONE), 42, 0, Span.NONE));
    }

    @Test
    void onlyJobsAndHelmHooksEndWhenJobsAreToEnd() {
        Simulation simulation = Simulation.ofNodes(1).withJobsEndingAfter(Span.parse("2s"));
        Pod job = new PodBuilder(pod(Map.of(), Map.of())).editMetadata().addNewOwnerReference().withKind("Job")
                .endOwnerReference().endMetadata().build();
        Pod hook = new PodBuilder(pod(Map.of(), Map.of("helm.sh/hook", "test"))).withNewSpec()
                .withRestartPolicy("Never").endSpec().build();

        assertThat(simulation.course(job).runs()).contains(Span.parse("2s"));
        assertThat(simulation.course(hook).runs()).contains(Span.parse("2s"));
        assertThat(simulation.course(pod(Map.of(), Map.of()))).isEqualTo(PodCourse.STEADY);
        assertThat(Simulation.ofNodes(1).course(job)).isEqualTo(PodCourse.STEADY);
    }

    @Test
    void rejectsInvalidAnnotationWithExpectedValues() {
        assertThatThrownBy(() -> PodCourse.STEADY
                .withOverridesOf(pod(Map.of(), Map.of("simulation.highlander.plexobject.io/exit-code", "256"))))
                .hasMessage("annotation simulation.highlander.plexobject.io/exit-code:"
                        + " '256': expected a whole number from 0 to 255");
        assertThatThrownBy(() -> PodCourse.STEADY
                .withOverridesOf(pod(Map.of(), Map.of("simulation.highlander.plexobject.io/run", "5s"))))
                .hasMessageContaining("unknown; expected one of starts, ready, runs, exit-code, fails, stops");
    }

    @Test
    void noTwoPodsHaveOneAddress() {
        AddressPool pool = new AddressPool();
        pool.keep("10.128.0.3");
        pool.keep("192.168.0.1");
        Set<String> given = new HashSet<>(Set.of("10.128.0.3"));
        for (int i = 0; i < 1000; i++) {
            assertThat(given.add(pool.take())).isTrue();
        }
        assertThat(given).contains("10.128.0.1", "10.128.1.0", "10.128.3.232");
        pool.release("10.128.0.1");
        assertThat(given.add(pool.take())).isTrue();
    }

    private static Pod pod(Map<String, String> labels, Map<String, String> annotations) {
        return new PodBuilder().withNewMetadata().withName("p").withLabels(labels).withAnnotations(annotations)
                .endMetadata().build();
    }
}

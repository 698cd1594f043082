package dev.highlander.bench.internal.demo;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testkit.ManualTime;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The demos' checks fail when they should. */
class DemoChecksTest {
    private final DemoRun run = new DemoRun(Path.of("unused"), new ManualTime(), _ -> {});

    @ParameterizedTest
    @CsvSource({"8, true", "7, false", "6, false"})
    void aSuccessorNeedsAHigherEpoch(int epoch, boolean passes) {
        Replicas replicas = new Replicas(run, Map.of());
        replicas.read("a", "12:00:00.000  a leads with epoch 7");
        replicas.read("b", "12:00:01.000  b acts as kube-scheduler with epoch " + epoch);

        replicas.checkEpochs();

        assertThat(run.passed()).isEqualTo(passes);
    }

    @Test
    void aSilentStepShowsProgressUntilTheDemoEnds() {
        ManualTime time = new ManualTime();
        List<String> lines = new ArrayList<>();
        try (DemoRun slow = new DemoRun(Path.of("unused"), time, lines::add)) {
            slow.say("starting");
            time.advance(Duration.ofSeconds(10));
        }
        time.advance(Duration.ofMinutes(1));

        assertThat(lines).containsExactly("  0.0 s  starting", " 10.0 s  still waiting");
    }

    @Test
    void anAcceptedStaleWriteFails() {
        run.checkRejected("a write", () -> {});
        run.checkNoOverlap(Duration.ZERO);

        assertThat(run.passed()).isFalse();
    }

    @Test
    void aWriteThatFailsForAnotherReasonProvesNoFence() {
        run.checkRejected("a write", () -> {
            throw new KubernetesClientException("connection refused");
        });

        assertThat(run.passed()).isFalse();
    }
}

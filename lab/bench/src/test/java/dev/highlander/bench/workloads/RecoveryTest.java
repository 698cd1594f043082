package dev.highlander.bench.workloads;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.bench.workloads.SimulatedGate.Run;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class RecoveryTest {
    private static final Run LOST = new Run("lost", 1, 0, 114);

    @Test
    void recoveryIsTimedFromTheLossToTheNextRun() {
        assertThat(of(new Run("b", 2, 116, 300), LOST))
                .isEqualTo(new Recovery(1, List.of(Duration.ofNanos(16)), 0, 0));
        assertThat(of(LOST).complete()).isFalse();
    }

    @Test
    void aRunThatBeginsTooEarlyOrWithoutAHigherEpochIsAnOverlap() {
        assertThat(of(LOST, new Run("b", 2, 113, 300)).overlaps()).isOne();
        assertThat(of(LOST, new Run("b", 1, 116, 300)).overlaps()).isOne();
    }

    @Test
    void aWorkloadOfAHealthyNodeIsDisturbedIfItsRunEnds() {
        assertThat(of(new Run("a", 1, 0, 300))).isEqualTo(new Recovery(0, List.of(), 0, 0));
        assertThat(of(new Run("a", 1, 0, 150), new Run("b", 2, 160, 300)).disturbed()).isOne();
    }

    private static Recovery of(Run... runs) {
        return Recovery.of(List.of(List.of(runs)), Set.of("lost"), 100, 200);
    }
}

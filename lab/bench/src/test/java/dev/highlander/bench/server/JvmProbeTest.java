package dev.highlander.bench.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class JvmProbeTest {
    @Test
    void addsUserAndSystemTimeOfThreadsWithTheName() {
        String stat = "4711 (C2 CompilerThre) S 1 4700 4700 0 -1 4194368 812 0 3 0 1500 42 7 9 20 0 31 0 99";

        assertThat(JvmProbe.ticks(stat, "CompilerThre")).isEqualTo(1542);
        assertThat(JvmProbe.ticks(stat, "GC Thread")).isZero();
    }
}

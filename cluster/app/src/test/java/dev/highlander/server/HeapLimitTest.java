package dev.highlander.server;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class HeapLimitTest {
    private static final long MEBI = 1 << 20;

    @Test
    void aSmallHeapIsLeftAloneAndACrowdedOneMayDouble() {
        assertThat(HeapLimit.after(0)).isEqualTo(256 * MEBI);
        assertThat(HeapLimit.after(100 * MEBI)).isEqualTo(256 * MEBI);
        assertThat(HeapLimit.after(500 * MEBI)).isEqualTo(1_032 * MEBI);
    }
}

package dev.highlander.bench.shards;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Verifies that the benchmark's placements have the properties of their strategies. */
class AlgorithmTest {
    private static final int WORKERS = 20;
    private static final long[] KEYS = new SplittableRandom(7).longs(100_000).toArray();

    @ParameterizedTest
    @EnumSource(value = Algorithm.class, names = {"CONSISTENT_HASH", "ROUND_ROBIN"})
    void addingWorkerMovesKeysOnlyToIt(Algorithm algorithm) {
        Placement before = algorithm.place(WORKERS);
        Placement after = before.grown();
        int moved = 0;
        for (long key : KEYS) {
            if (before.workerOf(key) != after.workerOf(key)) {
                assertThat(after.workerOf(key)).isEqualTo(WORKERS);
                moved++;
            }
        }
        assertThat(moved / (double) KEYS.length).isBetween(0.5 / WORKERS, 1.6 / WORKERS);
    }

    @ParameterizedTest
    @EnumSource(value = Algorithm.class, names = {"CONSISTENT_HASH", "ROUND_ROBIN"})
    void removingWorkerMovesOnlyItsKeys(Algorithm algorithm) {
        Placement before = algorithm.place(WORKERS);
        Placement after = before.without(7);
        for (long key : KEYS) {
            if (before.workerOf(key) == 7) {
                assertThat(after.workerOf(key)).isNotEqualTo(7);
            } else {
                assertThat(after.workerOf(key)).isEqualTo(before.workerOf(key));
            }
        }
    }

    @ParameterizedTest
    @EnumSource(Algorithm.class)
    void theFullestHasNotMuchMoreThanTheMean(Algorithm algorithm) {
        Placement placement = algorithm.place(WORKERS);
        int[] counts = new int[WORKERS];
        for (long key : KEYS) {
            counts[placement.workerOf(key)]++;
        }
        double most = switch (algorithm) {
            case CONSISTENT_HASH -> 1.5;
            case BOUNDED_HASH -> 1.3;
            default -> 1.1;
        };
        assertThat(java.util.Arrays.stream(counts).max().orElseThrow() * (double) WORKERS / KEYS.length)
                .isBetween(1.0, most);
    }
}

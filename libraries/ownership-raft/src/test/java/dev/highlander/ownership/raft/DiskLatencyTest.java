package dev.highlander.ownership.raft;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A leader with a TTL of 6 s appends an entry every 2 s. Times are in milliseconds. */
class DiskLatencyTest {
    private final DiskLatency latency = new DiskLatency(Duration.ofSeconds(6), Duration.ofSeconds(3));
    private long now;

    @ParameterizedTest
    @CsvSource({"600000, 0, 0", "3000, 0, 300", "600000, 1000, 1000"})
    void aSlowLeaderYieldsToAFastQuorumWithinATtl(long own, long b, long c) {
        assertThat(run(6_000, own, b, c)).isPresent();
        assertThat(latency.isStalled()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"3000, 3000, 3000", "3000, 1500, 1500", "600000, 600000, 600000", "600000, 0, 600000"})
    void withoutAMuchFasterQuorumItOnlyReportsItsDisk(long own, long b, long c) {
        assertThat(run(60_000, own, b, c)).isEmpty();
        assertThat(latency.isStalled()).isTrue();

        assertThat(run(7_000, 0, 0, 0)).isEmpty();
        assertThat(latency.isStalled()).isFalse();
    }

    @Test
    void aHungLeaderStopsAppendingAndYieldsOnlyToAFollowerWithItsWholeLog() {
        assertThat(run(12_000, 600_000, 2_500, 2_500)).isEmpty();
        assertThat(latency.rejectsCommands()).isTrue();

        latency.observe(5, -1, Map.of("b", 4L, "c", 5L), now * 1_000_000);
        assertThat(latency.successor()).contains("c");
    }

    @Test
    void aDiskThatCommitsInTimeOrHesitatesOnceIsLeftAlone() {
        assertThat(run(2_500, 600_000, 0, 0)).isEmpty();
        assertThat(run(60_000, 1_500, 0, 0)).isEmpty();
        assertThat(latency.isStalled()).isFalse();
    }

    /** Runs with these sync times, until there is a successor. */
    private Optional<String> run(long duration, long own, long b, long c) {
        for (long end = now + duration; now < end
                && latency.successor().isEmpty(); now += latency.period().toMillis()) {
            latency.observe(index(0), index(own), Map.of("b", index(b), "c", index(c)), now * 1_000_000);
        }
        return latency.successor();
    }

    private long index(long delay) {
        return now < delay ? -1 : (now - delay) / 2_000;
    }
}

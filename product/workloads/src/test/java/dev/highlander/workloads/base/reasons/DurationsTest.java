package dev.highlander.workloads.base.reasons;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DurationsTest {
    @ParameterizedTest
    @CsvSource({"0,0 s", "340,340 ms", "2440,2.4 s", "9990,10 s", "24400,24 s", "59700,1 min", "381000,6 min 21 s",
        "3599700,1 h", "7500000,2 h 5 min"})
    void longerDurationsAreRoundedMoreCoarsely(long millis, String text) {
        assertThat(Durations.readable(Duration.ofMillis(millis))).isEqualTo(text);
    }
}

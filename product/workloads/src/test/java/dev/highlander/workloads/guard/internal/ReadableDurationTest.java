package dev.highlander.workloads.guard.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReadableDurationTest {
    @ParameterizedTest
    @CsvSource({"-5,0.0 s", "440,0.4 s", "9960,10 s", "24400,24 s", "59600,1 min", "381000,6 min 21 s",
        "3900000,1 h 5 min"})
    void itRoundsToWhatMatters(long millis, String text) {
        assertThat(ReadableDuration.format(Duration.ofMillis(millis))).isEqualTo(text);
    }
}

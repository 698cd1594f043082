package dev.highlander.cron.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class GoDurationTest {
    @ParameterizedTest
    @CsvSource({"0,PT0S", "-0,PT0S", "1h30m,PT1H30M", "-1.5s,PT-1.5S", "+.5m,PT30S", "5.s,PT5S", "3µs,PT0.000003S",
        "1ms1ns,PT0.001000001S"})
    void parsesValidGoDurations(String text, Duration expected) {
        assertThat(GoDuration.parse(text)).contains(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "-", "30", "s", ".s", "1d", "5 m", "1h-3m", "5mx", "9999999h"})
    void rejectsInvalidGoDurations(String text) {
        assertThat(GoDuration.parse(text)).isEmpty();
    }
}

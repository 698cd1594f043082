package dev.highlander.server.servers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testkit.ManualTime;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClockOffsetsTest {
    private final ManualTime time = new ManualTime();
    private final InstantSource clock = () -> Instant.EPOCH.plusNanos(time.nanos());
    private final ClockOffsets offsets = new ClockOffsets(time, clock);

    @ParameterizedTest
    @CsvSource({"150,150 s ahead of", "-6,6 s behind"})
    void aLastingDifferenceIsReportedUntilTheServerFallsSilent(int offset, String text) {
        heartbeat(10, offset);
        heartbeat(10, offset - 4);
        assertThat(offsets.problem()).isEmpty();
        heartbeat(10, offset - 1);
        assertThat(offsets.problem().orElseThrow()).contains("server two is " + text);

        time.advance(Duration.ofMinutes(2));
        assertThat(offsets.problem()).isEmpty();
        assertThat(offsets.of("two")).isEmpty();
    }

    @Test
    void heartbeatsThatQueuedUpDuringAnOutageAreNoDifference() {
        for (int age = 120; age >= 0; age -= 10) {
            heartbeat(0, -age);
            assertThat(offsets.problem()).isEmpty();
        }
        assertThat(offsets.of("two")).contains(Duration.ZERO);
    }

    private void heartbeat(int afterSeconds, int offsetSeconds) {
        time.advance(Duration.ofSeconds(afterSeconds));
        offsets.recordHeartbeat("two", clock.instant().plusSeconds(offsetSeconds));
    }
}

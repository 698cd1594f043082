package dev.highlander.ownership.internal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.time.ManualTime;
import java.time.Duration;
import org.junit.jupiter.api.Test;

class OutageTest {
    @Test
    void onlyAFailedRetryWarnsAndOnlyOnceForItsReason() {
        ManualTime time = new ManualTime();
        Outage outage = new Outage(time);
        for (int round = 0; round < 2; round++) {
            assertThat(outage.failed("silent for 10 ms")).isFalse();
            assertThat(outage.failed("a concurrent request")).isFalse();
            time.pass(Duration.ofSeconds(1));
            assertThat(outage.failed("silent for 20 ms")).isTrue();
            assertThat(outage.failed("silent for 30 ms")).isFalse();
            assertThat(outage.failed("login refused")).isTrue();
            outage.end();
        }
    }
}

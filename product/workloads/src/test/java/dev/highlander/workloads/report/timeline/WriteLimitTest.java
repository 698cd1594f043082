package dev.highlander.workloads.report.timeline;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class WriteLimitTest {
    @Test
    void aTimelineThatAlwaysChangesIsWrittenTenTimesAndThenOnceAMinute() {
        WriteLimit limit = new WriteLimit(0);
        List<Long> seconds = new ArrayList<>();
        for (long now = 0; seconds.size() < 13;) {
            now += limit.delay(now).toNanos();
            assertThat(limit.delay(now)).isZero();
            limit.written(now);
            seconds.add(Duration.ofNanos(now).toSeconds());
        }
        assertThat(seconds).containsExactly(1L, 2L, 3L, 4L, 5L, 6L, 7L, 8L, 9L, 10L, 61L, 121L, 181L);
    }
}

package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.scheduling.support.CronExpression;

class JobTest {
    private static final RunLimits LIMITS = new RunLimits(null, null, 3);
    private static final Instant STARTED = Instant.parse("2026-03-01T08:00:00Z");

    @ParameterizedTest
    @CsvSource({
        "0 0 12 * * *, UTC, 2026-03-01T12:00:00Z, 2026-03-01T12:00:00Z",
        "0 0 12 * * *, UTC, 2026-03-01T15:30:00Z, 2026-03-01T12:00:00Z",
        "0 0 12 * * *, UTC, 2026-03-01T11:59:59.990Z, 2026-03-01T12:00:00Z",
        "0 0 12 * * *, UTC, 2026-03-01T11:58:00Z, 2026-02-28T12:00:00Z",
        "* * * * * *, UTC, 2026-03-01T12:00:00.950Z, 2026-03-01T12:00:00Z",
        "0 0 0 29 2 *, UTC, 2026-03-01T12:00:00Z, 2024-02-29T00:00:00Z",
        "0 0 9 * * *, Europe/Berlin, 2026-03-29T07:00:00.004Z, 2026-03-29T07:00:00Z"})
    void aCallIsForTheLatestTimeUnlessItIsALittleEarly(String cron, String zone, Instant now, Instant expected) {
        Job job = new Job("job", List.of(new Timetable.Cron(CronExpression.parse(cron), ZoneId.of(zone))), false,
                LIMITS,
                STARTED);

        assertThat(job.timeOfCall(now)).isEqualTo(expected);
    }

    @Test
    void aFixedRateThatJittersAroundTheStartOfAPeriodIsNotSkipped() {
        Job job = new Job("job", List.of(new Timetable.Periodic(1000, false)), false, LIMITS, STARTED);

        assertThat(LongStream.of(1001, 1999, 3001, 3998, 4999, 6000).mapToObj(STARTED::plusMillis).map(job::timeOfCall))
                .containsExactlyElementsOf(LongStream.rangeClosed(1, 6).mapToObj(STARTED::plusSeconds).toList());
    }

    @Test
    void latestTimeOfSeveralSchedulesCounts() {
        Job job = new Job("job", List.of(new Timetable.Periodic(3_600_000, false),
                new Timetable.Cron(CronExpression.parse("0 20 * * * *"), ZoneId.of("UTC"))), false, LIMITS, STARTED);

        assertThat(job.timeOfCall(STARTED.plusSeconds(1201))).isEqualTo(STARTED.plusSeconds(1200));
        assertThat(job.timeOfCall(STARTED.plusSeconds(3601))).isEqualTo(STARTED.plusSeconds(3600));
    }
}

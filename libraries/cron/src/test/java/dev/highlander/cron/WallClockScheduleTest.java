package dev.highlander.cron;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WallClockScheduleTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            30 2 * * *  | Europe/Berlin       | 2027-03-27T12:00:00Z | 03-28T01:00:31 03-29T00:30:00
            0 2,3 * * * | Europe/Berlin       | 2027-03-27T12:00:00Z | 03-28T01:00:00 03-28T01:00:01 03-29T00:00:00
            30 2 * * *  | Europe/Berlin       | 2027-10-30T12:00:00Z | 10-31T00:30:00 11-01T01:30:00
            30 1 * * *  | America/New_York    | 2027-11-06T12:00:00Z | 11-07T05:30:00 11-08T06:30:00
            15 2 * * *  | Australia/Lord_Howe | 2027-10-02T00:00:00Z | 10-02T15:30:16 10-03T15:15:00
            @hourly     | Europe/Berlin       | 2027-10-30T23:30:00Z | 10-31T00:00:00 10-31T01:00:00 10-31T02:00:00
            0 0-23 * * *| Europe/Berlin       | 2027-03-27T23:30:00Z | 03-28T00:00:00 03-28T01:00:00 03-28T02:00:00
            """)
    void everyTimeOfDayIsDueOnceOnBothDaylightSavingNights(String expression, ZoneId zone, Instant from, String times) {
        WallClockSchedule schedule = new WallClockSchedule(expression, zone);
        Instant due = from;
        for (String expected : times.split(" ", -1)) {
            due = schedule.next(due).orElseThrow();
            assertThat(due).isEqualTo("2027-" + expected + "Z");
            assertThat(schedule.recent(from, due)).endsWith(due);
        }
    }

    @Test
    void listsOnlyEndOfLongSpan() {
        Instant now = Instant.parse("2027-01-01T00:00:00Z");
        assertThat(new WallClockSchedule("* * * * *", ZoneOffset.UTC).recent(Instant.EPOCH, now))
                .hasSizeBetween(180, 600).endsWith(now);
        assertThat(new WallClockSchedule("@yearly", ZoneOffset.UTC).recent(Instant.EPOCH, now)).hasSize(3)
                .endsWith(now);
    }
}

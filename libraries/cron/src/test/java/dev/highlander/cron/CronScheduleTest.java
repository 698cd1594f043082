package dev.highlander.cron;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CronScheduleTest {
    /** Zones and days of their clock changes: an hour, half an hour, at midnight. */
    private static final List<String> CHANGES = List.of("America/New_York 2026-03-08", "America/New_York 2026-11-01",
            "Europe/Berlin 2026-10-25", "Australia/Lord_Howe 2026-04-05", "Australia/Lord_Howe 2026-10-04",
            "America/Sao_Paulo 2018-11-04", "America/Sao_Paulo 2018-02-18", "Asia/Kolkata 2026-01-01");

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
        "*/5 * * * *|2026-01-01T12:01:30Z|2026-01-01T12:05:00Z",
        "0 12 * * *|2026-01-01T12:00:00Z|2026-01-02T12:00:00Z",
        "@hourly|2026-01-01T12:00:00Z|2026-01-01T13:00:00Z", "@daily|2026-01-01T12:00:00Z|2026-01-02T00:00:00Z",
        "@weekly|2026-01-01T12:00:00Z|2026-01-04T00:00:00Z", "@yearly|2026-01-01T12:00:00Z|2027-01-01T00:00:00Z",
        "@every 1h30m|2026-01-01T12:00:00Z|2026-01-01T13:30:00Z",
        "? 0 * jan-mar mon-fri|2026-01-02T12:00:00Z|2026-01-05T00:00:00Z",
        "*/90 * * * *|2026-01-01T12:00:00Z|2026-01-01T13:00:00Z",
        "0 */24 * * *|2026-01-01T12:00:00Z|2026-01-02T00:00:00Z",
        "0 0 29 2 *|2026-01-01T12:00:00Z|2028-02-29T00:00:00Z"})
    void isDueNext(String schedule, Instant after, Instant next) {
        assertThat(CronSchedule.parse(schedule).next(after, ZoneOffset.UTC)).contains(next);
        assertThat(CronSchedule.parse(schedule).last(after, next, ZoneOffset.UTC)).contains(next);
        assertThat(CronSchedule.parse(schedule).last(after, next.minusSeconds(1), ZoneOffset.UTC)).isEmpty();
        assertThat(CronSchedule.parse(schedule).count(after, next, ZoneOffset.UTC, 9)).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {"|expected exactly 5 fields, found 0: []",
        "* * * *|expected exactly 5 fields, found 4: [* * * *]",
        "* * * * * *|expected exactly 5 fields, found 6: [* * * * * *]", "0 0 * * 7|Value 7 not in range [0, 6]",
        "61 * * * *|Value 61 not in range [0, 59]", "@often|unrecognized descriptor: @often",
        "@every day|failed to parse duration @every day"})
    void saysWhyATextIsNoSchedule(String text, String why) {
        assertThatIllegalArgumentException().isThrownBy(() -> CronSchedule.parse(text == null ? "" : text))
                .withMessageContaining(why);
    }

    @ParameterizedTest
    @ValueSource(strings = {"a * * * *", "5-1 * * * *", "*/0 * * * *", "1,,2 * * * *", "-1 * * * *", "0 0 L * *",
        "0 0 * * 1#2", "5/ * * * *", "1- * * * *", "0 0 * 0 *", "/ / / / /", ", , , , ,"})
    void rejectsInvalidSchedule(String text) {
        assertThatIllegalArgumentException().isThrownBy(() -> CronSchedule.parse(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"0 0 31 2 *", "0 0 30 2 *"})
    void aDayThatNeverComesIsNeverDue(String schedule) {
        Instant now = Instant.parse("2026-01-01T12:00:00Z");
        assertThat(CronSchedule.parse(schedule).next(now, ZoneId.of("Europe/Berlin"))).isEmpty();
        assertThat(CronSchedule.parse(schedule).last(Instant.EPOCH, now, ZoneId.of("Europe/Berlin"))).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"2026-03-08,0", "2026-03-09,1", "2026-11-01,1"})
    void theHourThatSpringLeavesOutIsNotDue(String day, int times) {
        assertThat(dueOn(day, "30 2 * * *")).hasSize(times);
    }

    @ParameterizedTest
    @CsvSource({"2026-03-08,1", "2026-10-31,1", "2026-11-01,2"})
    void theHourThatAutumnRepeatsIsDueTwice(String day, int times) {
        assertThat(dueOn(day, "30 1 * * *")).hasSize(times);
    }

    private static List<Instant> dueOn(String day, String schedule) {
        ZoneId zone = ZoneId.of("America/New_York");
        ZonedDateTime begin = ZonedDateTime.parse(day + "T00:00:00Z").withZoneSameLocal(zone);
        return walk(CronSchedule.parse(schedule), begin.toInstant(), begin.plusDays(1).toInstant(), zone);
    }

    private static List<Instant> walk(CronSchedule schedule, Instant after, Instant upTo, ZoneId zone) {
        return Stream.iterate(schedule.next(after, zone), due -> due.isPresent() && !due.get().isAfter(upTo),
                due -> schedule.next(due.orElseThrow(), zone)).map(Optional::orElseThrow).toList();
    }

    /** Every minute around a change of the clocks is due when the clock shows a matching time, and only then. */
    @Property(seed = "1", tries = 300)
    void isDueWhenTheClockOnTheWallMatches(@ForAll long seed) {
        Random random = new Random(seed);
        String[] change = CHANGES.get(random.nextInt(CHANGES.size())).split(" ", 2);
        ZoneId zone = ZoneId.of(change[0]);
        int step = 1 + random.nextInt(59);
        int from = random.nextInt(24);
        int to = from + random.nextInt(24 - from);
        int weekday = random.nextInt(7);
        boolean everyWeekday = random.nextBoolean();
        CronSchedule schedule = CronSchedule
                .parse("*/" + step + " " + from + "-" + to + " * * " + (everyWeekday ? "*" : weekday));

        Instant begin = Instant.parse(change[1] + "T00:00:00Z").minusSeconds(86_400);
        Instant end = begin.plusSeconds(3 * 86_400);
        List<Instant> expected = new ArrayList<>();
        for (Instant minute = begin.plusSeconds(60); !minute.isAfter(end); minute = minute.plusSeconds(60)) {
            ZonedDateTime wall = minute.atZone(zone);
            if (wall.getMinute() % step == 0 && wall.getHour() >= from && wall.getHour() <= to
                    && (everyWeekday || wall.getDayOfWeek().getValue() % 7 == weekday)) {
                expected.add(minute);
            }
        }
        assertThat(walk(schedule, begin, end, zone)).isEqualTo(expected);
        for (int i = 1; i < expected.size(); i += 7) {
            assertThat(schedule.last(begin, expected.get(i).minusSeconds(1), zone)).contains(expected.get(i - 1));
        }
    }
}

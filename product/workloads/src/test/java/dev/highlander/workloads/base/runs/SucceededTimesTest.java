package dev.highlander.workloads.base.runs;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SucceededTimesTest {
    /** Clocks change in Berlin an hour later. */
    private static final Instant START = Instant.parse("2027-03-28T00:00:00Z");
    private static final TimeRange.Source HOURLY = source("0 * * * *", "UTC");
    private static final List<TimeRange.Source> SOURCES = List.of(HOURLY, source("*/30 * * * *", "UTC"),
            source("0 */2 * * *", "UTC"), source("0 */2 * * *", "Europe/Berlin"), source("@every 90m", "UTC"));
    private static final List<Instant> HALF_HOURS = IntStream.range(0, 24)
            .mapToObj(i -> START.plus(Duration.ofMinutes(30L * i))).toList();

    @Test
    void exactlyTheAddedTimesCountWhateverTheirSchedules() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            Set<Instant> expected = new TreeSet<>();
            List<String> stored = new ArrayList<>();
            for (int step = 0; step < 40; step++) {
                TimeRange.Source source = SOURCES.get(random.nextInt(SOURCES.size()));
                Instant time = HALF_HOURS.get(random.nextInt(HALF_HOURS.size()));
                SucceededTimes times = SucceededTimes.parse(stored, source);
                if (random.nextInt(5) == 0) {
                    expected.remove(time);
                    stored = times.minus(time).format();
                } else {
                    expected.add(time);
                    stored = times.plus(time, source).format();
                }
                assertThat(HALF_HOURS.stream().filter(SucceededTimes.parse(stored, HOURLY)::contains))
                        .as("seed %d: %s", seed, stored).containsExactlyElementsOf(expected);
            }
        }
    }

    @Test
    void aRangeOfVersion030ThatDoesNotFitTheScheduleCountsWithItsEndsOnly() {
        SucceededTimes times = SucceededTimes.parse(List.of(HALF_HOURS.get(1) + "/" + HALF_HOURS.get(7)), HOURLY);

        assertThat(HALF_HOURS.stream().filter(times::contains)).containsExactly(HALF_HOURS.get(1), HALF_HOURS.get(7));
    }

    private static TimeRange.Source source(String expression, String zone) {
        return new TimeRange.Source(expression, ZoneId.of(zone));
    }
}

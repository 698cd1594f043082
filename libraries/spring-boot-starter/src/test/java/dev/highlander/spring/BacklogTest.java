package dev.highlander.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.ownership.Highlander;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.scheduling.support.CronExpression;

class BacklogTest {
    private static final Instant NOON = Instant.parse("2026-03-01T12:00:00Z");

    @AutoClose
    private final Highlander highlander = Highlander.connect("memory:");
    private final Backlog backlog = new Backlog(highlander.leases(),
            new JobRecords(highlander.store(), new LeaseNames("shop"), Duration.ofSeconds(30)), 100);

    @BeforeEach
    void runAtNoon() throws InterruptedException {
        highlander.runOnce("shop/jobs/job", NOON, ownership -> {});
    }

    @Test
    void eachChangeOfTheScheduleOwesOnlyWhatFollowsIt() throws InterruptedException {
        assertThat(due(cron("0 0 12 * * *"), 0, 0)).isEmpty();
        assertThat(due(cron("0 0 * * * *"), 2, 4)).containsExactly(hour(3), hour(4));
        assertThat(due(cron("0 0 * * * *"), 5, 5)).containsExactly(hour(3), hour(4), hour(5));
        assertThat(due(cron("0 0 12 * * *"), 30, 50)).containsExactly(hour(48));
    }

    @Test
    void withoutRecordLastRunRevealsScheduleChange() throws InterruptedException {
        assertThat(due(cron("0 0 13 * * *"), 2, 26)).containsExactly(hour(25));
    }

    @Test
    void aFixedDelayOwesNoPeriod() throws InterruptedException {
        assertThat(due(new Timetable.Periodic(3_600_000, true), 0, 5)).isEmpty();
    }

    private List<Instant> due(Timetable times, int deployed, int now) throws InterruptedException {
        return backlog.of(new Job("job", List.of(times), true, new RunLimits(null, null, 3), hour(deployed)), hour(now))
                .times();
    }

    private static Timetable cron(String expression) {
        return new Timetable.Cron(CronExpression.parse(expression), ZoneOffset.UTC);
    }

    private static Instant hour(int afterNoon) {
        return NOON.plus(Duration.ofHours(afterNoon));
    }
}

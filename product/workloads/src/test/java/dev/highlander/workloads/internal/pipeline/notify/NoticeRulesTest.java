package dev.highlander.workloads.internal.pipeline.notify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.internal.pipeline.notify.Observation.Health;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NoticeRulesTest {
    private static final long ENABLED = 1_000_000;

    private final List<RecordedRun> runs = new ArrayList<>();
    private final List<Notice> pings = new ArrayList<>();
    private long now = ENABLED;
    private WorkloadMark mark = WorkloadMark.NONE;
    private Observation.Crashes crashes = Observation.Crashes.NONE;
    private GuardStatus guard = GuardStatus.NONE;

    @Test
    void aJobThatFailsEveryMinuteSendsOneMessageADayAndEveryPing() {
        List<NoticeType> sent = new ArrayList<>();
        for (int minute = 0; minute < 1500; minute++) {
            runs.clear();
            runs.add(run(now, RunResult.Failed));
            sent.addAll(after(60, Health.UNHEALTHY));
        }
        assertThat(sent).containsExactly(NoticeType.RunFailed, NoticeType.Reminder);
        assertThat(pings).hasSize(1500);
        runs.add(run(now, RunResult.Stopped));
        assertThat(after(200_000, Health.SUSPENDED)).isEmpty();
        runs.add(run(now, RunResult.Succeeded));
        assertThat(after(5, Health.HEALTHY)).containsExactly(NoticeType.Recovered);
    }

    @Test
    void runsThatEndOutOfOrderOrBetweenTwoScansCountOnce() {
        runs.addAll(List.of(run(now, RunResult.Running), run(now + 1, RunResult.Failed),
                run(now + 2, RunResult.Succeeded)));
        assertThat(after(5, Health.HEALTHY)).containsExactly(NoticeType.RunFailed, NoticeType.Recovered);
        runs.set(0, run(ENABLED, RunResult.TimedOut));
        assertThat(after(5, Health.HEALTHY)).containsExactly(NoticeType.RunTimedOut);
        assertThat(after(5, Health.HEALTHY)).isEmpty();
        assertThat(pings).hasSize(3);
    }

    @Test
    void ofOldRunsOnlyALastingFailureIsReported() {
        runs.addAll(List.of(run(1, RunResult.TimedOut), run(2, RunResult.Succeeded), run(3, RunResult.Failed)));
        assertThat(after(5, Health.UNHEALTHY)).containsExactly(NoticeType.RunFailed);
        assertThat(pings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"UNHEALTHY,300,Unhealthy", "WAITING_FOR_GROUP,3600,Unhealthy", "FAILOVER_BLOCKED,30,FailoverBlocked"})
    void aStateIsReportedOnceItHasLasted(Health health, long seconds, NoticeType type) {
        assertThat(after(1, health)).isEmpty();
        assertThat(after(seconds - 1, health)).isEmpty();
        assertThat(after(1, health)).containsExactly(type);
        assertThat(after(1, Health.HEALTHY)).isEmpty();
        assertThat(after(30, Health.HEALTHY)).containsExactly(NoticeType.Recovered);
        assertThat(mark).isEqualTo(WorkloadMark.NONE);
    }

    @Test
    void healthyMomentsDoNotEndACrashLoop() {
        List<NoticeType> sent = new ArrayList<>();
        for (int backOff : List.of(10, 20, 40, 160, 300, 300, 300)) {
            crashes = new Observation.Crashes(List.of(now), 0, "code 1", () -> "");
            sent.addAll(after(1, Health.UNHEALTHY));
            sent.addAll(after(backOff, Health.HEALTHY));
            sent.addAll(after(40, Health.HEALTHY));
        }
        assertThat(sent).containsExactly(NoticeType.CrashLoop);
        assertThat(after(300, Health.HEALTHY)).containsExactly(NoticeType.Recovered);
    }

    @ParameterizedTest
    @CsvSource({"expired,true", "crashed,true", "drill,false", "switchover,false", "released,false"})
    void onlyAnUnplannedFailoverIsReported(String cause, boolean reported) {
        guard = new GuardStatus("db-1", 2, 0, Instant.ofEpochSecond(now).toString(), cause, 0);
        assertThat(after(5, Health.HEALTHY)).isEqualTo(reported ? List.of(NoticeType.Failover) : List.of());
        assertThat(after(30, Health.HEALTHY)).isEqualTo(reported ? List.of(NoticeType.Recovered) : List.of());
        assertThat(after(30, Health.HEALTHY)).isEmpty();
    }

    private List<NoticeType> after(long seconds, Health health) {
        now += seconds;
        NoticeRules.Result result = NoticeRules.apply(mark, new Observation("cronjob/default/a", health, "why", runs,
                new Observation.Missed(0, false), crashes, guard), Duration.ofMinutes(5), ENABLED, now);
        mark = result.mark();
        pings.addAll(result.pings());
        return result.changes().stream().map(Notice::type).toList();
    }

    private static RecordedRun run(long start, RunResult result) {
        String time = Instant.ofEpochSecond(start).toString();
        return new RecordedRun("a-" + start, time, time, time, result, "", 1, List.of());
    }
}

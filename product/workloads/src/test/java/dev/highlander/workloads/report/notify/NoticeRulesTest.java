package dev.highlander.workloads.report.notify;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.GuardStatus;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.report.notify.Observation.Health;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class NoticeRulesTest {
    private static final long ENABLED = 1_000_000;

    private final List<RecordedRun> runs = new ArrayList<>();
    private final List<Notice> pings = new ArrayList<>();
    private final List<Notice> changes = new ArrayList<>();
    private Observation.Missed missed = Observation.Missed.NONE;
    private long now = ENABLED;
    private WorkloadMark mark = WorkloadMark.NONE;
    private Observation.Crashes crashes = Observation.Crashes.NONE;
    private GuardStatus guard = GuardStatus.NONE;
    private boolean notifyOnOutput;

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
        assertThat(changes.getLast().cause()).as("the latest failure").contains("run a-" + (ENABLED + 86_400));
        runs.add(run(now, RunResult.Stopped));
        assertThat(after(200_000, Health.SUSPENDED)).isEmpty();
        runs.add(run(now, RunResult.Succeeded));
        assertThat(after(5, Health.HEALTHY)).containsExactly(NoticeType.Recovered);
    }

    @Test
    void aManualRunsNoticeNamesItsAuthorOnOneLine() {
        String time = Instant.ofEpochSecond(now).toString();
        runs.add(new RecordedRun("a-x", "", time, time, RunResult.Failed, "it broke", 1, List.of(), Map.of(), "c\ni",
                ""));

        assertThat(after(5, Health.UNHEALTHY)).containsExactly(NoticeType.RunFailed);
        assertThat(changes.getLast().cause()).isEqualTo("run a-x: it broke; started by c i");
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
    void runsFromBeforeNotificationsAreReportedOnlyIfTheLastFailed() {
        runs.addAll(List.of(run(1, RunResult.TimedOut), run(2, RunResult.Succeeded), run(3, RunResult.Failed)));
        assertThat(after(5, Health.UNHEALTHY)).containsExactly(NoticeType.RunFailed);
        assertThat(pings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"UNHEALTHY,300,Unhealthy", "WAITING_FOR_GROUP,3600,Unhealthy", "FAILOVER_BLOCKED,30,FailoverBlocked",
        "RUN_STUCK,30,RunStuck"})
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
        assertThat(after(400, Health.HEALTHY)).containsExactly(NoticeType.Recovered);
    }

    @ParameterizedTest
    @CsvSource({"expired,true", "crashed,true", "drill,false", "switchover,false", "released,false"})
    void onlyAnUnplannedFailoverIsReported(String cause, boolean reported) {
        guard = new GuardStatus("db-1", 2, 0, Instant.ofEpochSecond(now).toString(), cause, 0);
        assertThat(after(5, Health.HEALTHY)).isEqualTo(reported ? List.of(NoticeType.Failover) : List.of());
        assertThat(after(30, Health.HEALTHY)).isEqualTo(reported ? List.of(NoticeType.Recovered) : List.of());
        assertThat(after(30, Health.HEALTHY)).isEmpty();
    }

    @Test
    void aFlappingJobSaysSoOnceAndRecoversAfterAnHourWithoutAFailure() {
        for (int minute = 0; minute < 400; minute++) {
            boolean fails = minute <= 200 && minute % 2 == 0;
            runs.clear();
            runs.add(run(now, fails ? RunResult.Failed : RunResult.Succeeded));
            after(60, fails ? Health.UNHEALTHY : Health.HEALTHY);
        }

        assertThat(changes).map(notice -> notice.type() + " " + (notice.time() - ENABLED) / 60)
                .containsExactly("RunFailed 0", "Recovered 1", "RunFailed 2", "Recovered 260");
        assertThat(changes.get(2).cause()).contains("flapping");
        assertThat(pings).hasSize(400);
        runs.addAll(List.of(run(now, RunResult.Failed), run(now + 1, RunResult.Succeeded)));
        assertThat(after(5, Health.HEALTHY)).containsExactly(NoticeType.RunFailed, NoticeType.Recovered);
    }

    @Test
    void aFlappingJobDoesNotRecoverWithoutASuccess() {
        runs.addAll(
                List.of(run(now, RunResult.Failed), run(now + 1, RunResult.Succeeded), run(now + 2, RunResult.Failed)));
        assertThat(after(5, Health.UNHEALTHY)).hasSize(3);
        assertThat(after(7200, Health.UNHEALTHY)).isEmpty();
        runs.add(run(now, RunResult.Succeeded));
        assertThat(after(5, Health.HEALTHY)).containsExactly(NoticeType.Recovered);
    }

    @Test
    void aStuckRunIsReportedBesideOtherProblemsAndItsReminderHasThePresentCause() {
        missed = new Observation.Missed(now, true, "a-1", "");
        assertThat(after(5, Health.RUN_STUCK)).containsExactly(NoticeType.RunMissed);
        assertThat(changes.getLast().cause()).endsWith("run a-1 had not ended");
        assertThat(after(30, Health.RUN_STUCK)).containsExactly(NoticeType.RunStuck);
        assertThat(after(86_400, Health.RUN_STUCK)).containsExactly(NoticeType.Reminder);
        assertThat(changes.getLast().cause()).endsWith("cause at " + now);
    }

    @ParameterizedTest
    @CsvSource({"6,1", "17,1", "25,0"})
    void fourCrashesWithinAnHourAreOneCrashLoop(int minutesApart, int messages) {
        for (int minute = 0; minute < 300; minute++) {
            if (minute % minutesApart == 0) {
                crashes = new Observation.Crashes(List.of(now), 0, "code 1", () -> "");
            }
            after(60, Health.HEALTHY);
        }
        assertThat(changes).hasSize(messages).allMatch(notice -> notice.type() == NoticeType.CrashLoop);
    }

    @ParameterizedTest
    @CsvSource({"true,broken,1", "false,broken,0", "true,highlander: the program wrote no output,0"})
    void aSuccessIsReportedOnRequestIfItHasPrinted(boolean requested, String line, int messages) {
        notifyOnOutput = requested;
        succeedWith(line);

        assertThat(after(5, Health.HEALTHY)).hasSize(messages).allMatch(NoticeType.RunOutput::equals);
        assertThat(after(200_000, Health.HEALTHY)).as("no reminder or recovery").isEmpty();
    }

    @Test
    void outputOfEveryMinuteIsSummarizedAndItsLastIsNotLost() {
        notifyOnOutput = true;
        for (int minute = 0; minute < 300; minute++) {
            if (minute <= 60) {
                succeedWith("broken " + minute);
            }
            after(60, Health.HEALTHY);
        }

        assertThat(changes).map(Notice::output).containsExactly("broken 0", "broken 55", "broken 60");
        assertThat(changes.getLast().cause()).contains("; 5 runs have printed");
    }

    private void succeedWith(String line) {
        String time = Instant.ofEpochSecond(now).toString();
        runs.add(run(now, RunResult.Succeeded).withAttempts(List.of(new Attempt("id", "pod", "main", time, time,
                RunResult.Succeeded, Attempt.Cause.ExitCode, 0, "", time + " " + line + "\n", ""))));
    }

    private List<NoticeType> after(long seconds, Health health) {
        now += seconds;
        NoticeRules.Result result = NoticeRules.apply(mark,
                new Observation("cronjob/default/a", health, "cause at " + now, runs,
                        missed, crashes, guard, notifyOnOutput, ""),
                Duration.ofMinutes(5), ENABLED, now);
        mark = result.mark();
        changes.addAll(result.changes());
        pings.addAll(result.pings());
        return result.changes().stream().map(Notice::type).toList();
    }

    private static RecordedRun run(long start, RunResult result) {
        String time = Instant.ofEpochSecond(start).toString();
        return new RecordedRun("a-" + start, time, time, time, result, "", 1, List.of());
    }
}

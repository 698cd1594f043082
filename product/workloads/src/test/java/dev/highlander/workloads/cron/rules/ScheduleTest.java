package dev.highlander.workloads.cron.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.ConcurrencyPolicy;
import dev.highlander.resources.custom.RunHistory;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Each scheduled time starts once, or is reported as missed. */
class ScheduleTest {
    private static final String MINUTELY = "schedule: '* * * * *', image: app, successfulJobsHistoryLimit: 0";
    private static final String EVEN_MINUTES = MINUTELY.replace("'*", "'*/2");

    private final CronModel model = new CronModel(MINUTELY);

    @Test
    void aTimeDoesNotRepeatAfterItsJobAndTheRecordAreGone() {
        model.cron.getMetadata().setCreationTimestamp(model.now.toString());
        model.passMinutes(1);
        model.succeed();
        assertThat(model.jobs).isEmpty();

        model.history = RunHistory.EMPTY;
        model.passMinutes(1);
        assertThat(model.admittedTimes()).containsExactly("12:01", "12:02");
    }

    @Test
    void anEditUnderASlowClockRepeatsNoTime() {
        settleAt("12:01");
        model.succeed();
        model.edit(MINUTELY + ", timeZone: UTC");
        settleAt("12:00:40");
        settleAt("12:01:10");
        settleAt("12:02");

        assertThat(model.admittedTimes()).containsExactly("12:01", "12:02");
    }

    @Test
    void anEditKeepsADueTimeOfBothSchedules() {
        model.edit(EVEN_MINUTES);
        settleAt("12:02:10");

        assertThat(model.admittedTimes()).containsExactly("12:02");
    }

    @Test
    void anEditRunsNoPastTimeOfTheNewSchedule() {
        model.edit(EVEN_MINUTES);
        model.settle();
        model.edit(MINUTELY);
        model.cron.getMetadata().setCreationTimestamp(model.now.toString());
        settleAt("12:01:30");

        assertThat(model.admitted).isEmpty();
    }

    @Test
    void anEditAddsNoTimesToSuccessesThatWereStoredWithoutTheirSchedule() {
        model.edit(EVEN_MINUTES);
        model.settle();
        model.history = model.history.withSucceeded(List.of(CronModel.at("11:00") + "/" + CronModel.at("11:10")));
        model.edit(MINUTELY);
        model.settle();

        assertThat(model.state().recordedSuccesses().contains(CronModel.at("11:02"))).isTrue();
        assertThat(model.state().recordedSuccesses().contains(CronModel.at("11:01"))).isFalse();
    }

    @Test
    void aJobFromAClockThatWasAheadNeitherSwallowsEarlierTimesNorRepeats() {
        model.edit(MINUTELY + ", concurrencyPolicy: Allow");
        model.create(RunJobs.scheduled(model.cron, CronModel.at("12:03")));
        model.passMinutes(4);

        assertThat(model.admittedTimes()).containsExactly("12:03", "12:01", "12:02", "12:04");
    }

    @Test
    void aLeaderWithASlowClockRecordsTheTimeOfItsPredecessorsJob() {
        model.create(RunJobs.scheduled(model.cron, CronModel.at("12:01")));
        model.settle();
        model.succeed();
        model.passMinutes(1);

        assertThat(model.admittedTimes()).containsExactly("12:01");
    }

    @Test
    void aJobThatKubernetesScheduledIsReplacedByTheLeadersOwn() {
        Job foreign = RunJobs.scheduled(model.cron, CronModel.at("12:01"));
        foreign.getMetadata().getOwnerReferences().getFirst().setController(true);
        model.create(foreign);
        model.passMinutes(1);

        assertThat(model.admittedTimes()).containsExactly("12:01");
        assertThat(model.jobs).doesNotContain(foreign);
    }

    @Test
    void afterAnOutageTheRecentTimesRunInOrderAndTheOthersAreReported() {
        settleAt("12:10:30");
        model.succeed();

        assertThat(model.admittedTimes()).containsExactly("12:09", "12:10");
        assertThat(model.misses).singleElement().asString().contains("12:08:00Z and earlier ones");
        assertThat(model.history.schedule().missed()).isNotEmpty();

        model.succeed();
        settleAt("12:11");
        assertThat(model.history.schedule().missed()).as("after a punctual run").isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"'', 1", "', startingDeadlineSeconds: 3000', 1", "', startingDeadlineSeconds: 600', 0"})
    void onlyADeadlineGivesUpTheLatestTime(String deadline, int runs) {
        model.edit("schedule: '1 * * * *', image: app" + deadline);
        model.settle();
        settleAt("12:40");

        assertThat(model.admitted).hasSize(runs);
        assertThat(model.misses).hasSize(1 - runs);
    }

    @ParameterizedTest
    @CsvSource({"Forbid, 12:01 12:03, 1", "Replace, 12:01 12:03, 1", "Allow, 12:01 12:02 12:03, 0"})
    void timesThatComeDuringARunFollowTheConcurrencyPolicy(ConcurrencyPolicy policy, String times, int misses) {
        model.edit(MINUTELY + ", concurrencyPolicy: " + policy);
        settleAt("12:01");
        Job first = model.admitted.getFirst();
        settleAt("12:03");
        assertThat(model.jobs.contains(first)).isEqualTo(policy != ConcurrencyPolicy.Replace);
        model.succeed();

        assertThat(String.join(" ", model.admittedTimes())).isEqualTo(times);
        assertThat(model.misses).hasSize(misses);
    }

    @ParameterizedTest
    @CsvSource({"'', 0", "', image: app', 1"})
    void theCronJobListsARunOfAHostProgramOnlyAfterASecond(String image, int listedAtOnce) {
        model.edit("schedule: '* * * * *'" + image);
        settleAt("12:01");
        assertThat(model.state().status().getActive()).hasSize(listedAtOnce);
        settleAt("12:01:01");
        assertThat(model.state().status().getActive()).hasSize(1);
    }

    @Test
    void aDueTimeReplacesNoBackfill() {
        model.edit(MINUTELY + ", concurrencyPolicy: Replace");
        model.backfill("11:00", "11:00");
        model.passMinutes(1);

        assertThat(model.admittedTimes()).containsExactly("11:00");
    }

    @Test
    void aBackfillOfALaterTimeDoesNotSwallowAnEarlierDueTime() {
        model.edit(MINUTELY + ", concurrencyPolicy: Allow");
        model.now = CronModel.at("12:02:10");
        model.create(Run.backfill(model.cron, CronModel.at("12:02"), 0));
        model.settle();

        assertThat(model.admittedTimes()).contains("12:01");
    }

    @Test
    void aDueTimeReplacesNoRunThatStartedAfterIt() {
        model.edit(MINUTELY + ", concurrencyPolicy: Replace");
        settleAt("12:02:10");
        assertThat(model.admittedTimes()).containsExactly("12:01");

        model.succeed();
        assertThat(model.admittedTimes()).containsExactly("12:01", "12:02");
    }

    @Test
    void noRunStartsWhileThePodOfADeletedJobIsAlive() {
        model.passMinutes(1);
        model.start(model.jobs.removeFirst());
        model.create(Run.manual(model.cron));
        model.passMinutes(1);
        assertThat(model.admittedTimes()).containsExactly("12:01");

        model.pods.clear();
        model.settle();
        assertThat(model.admittedTimes()).containsExactly("12:01", "manual");
    }

    @Test
    void aSuspensionDropsAScheduledRunThatWaitsForItsGroupButNoManualOne() {
        model.edit(MINUTELY + ", concurrencyGroup: db");
        model.mayAdmit = false;
        model.passMinutes(1);
        model.create(Run.manual(model.cron));
        model.edit(MINUTELY + ", concurrencyGroup: db, suspend: true");
        model.mayAdmit = true;
        model.settle();
        model.succeed();

        assertThat(model.admittedTimes()).containsExactly("manual");
        assertThat(model.misses).singleElement().asString().contains("12:01:00Z: the workload was suspended");
    }

    @Test
    void aSuspensionReportsTheTimeThatWaitedForThePreviousRun() {
        model.passMinutes(2);
        model.edit(MINUTELY + ", suspend: true");
        model.settle();
        model.passMinutes(1);
        model.succeed();
        model.edit(MINUTELY);
        model.settle();
        assertThat(model.history.schedule().missed()).as("after the resumption").isEmpty();
        model.passMinutes(1);

        assertThat(model.admittedTimes()).containsExactly("12:01", "12:04");
        assertThat(model.misses).singleElement().asString().contains("12:02:00Z: the workload was suspended");
    }

    @Test
    void anEditReportsTheDueTimeThatTheNewScheduleLacks() {
        model.edit(EVEN_MINUTES);
        settleAt("12:01:10");

        assertThat(model.admitted).isEmpty();
        assertThat(model.misses).singleElement().asString().contains("12:01:00Z: the schedule changed");
    }

    @Test
    void inAGroupTheStartingDeadlineEndsNoActiveRunRetryOrBackfill() {
        model.edit(
                "schedule: '1 * * * *', image: app, concurrencyGroup: db, startingDeadlineSeconds: 60, retryDelay: 1m");
        model.passMinutes(5);
        model.start(model.jobs.getFirst());
        model.end(model.jobs.getFirst(), "Failed", "BackoffLimitExceeded");
        model.passMinutes(3);
        model.succeed();
        model.backfill("11:01", "11:01");

        assertThat(model.admittedTimes()).containsExactly("12:01", "12:01", "11:01");
        assertThat(model.misses).isEmpty();
    }

    @Test
    void aRunThatIsCaughtUpDoesNotMakeTheNextTimeMissed() {
        settleAt("12:03");
        model.succeed();
        model.succeed();

        assertThat(model.admittedTimes()).containsExactly("12:01", "12:02", "12:03");
    }

    @Test
    void theLimitOnActiveRunsLosesNoTimeOfAJobThatCatchesUp() {
        model.edit("schedule: '* * * * *', concurrencyPolicy: Allow, catchUpPolicy: All");
        for (int i = 0; i < 26; i++) {
            model.create(Run.manual(model.cron));
        }
        model.passMinutes(1);
        assertThat(model.admitted).hasSize(25);

        model.succeed();
        model.succeed();
        assertThat(model.admittedTimes()).endsWith("12:01");
    }

    @Test
    void aRefusedJobFinishesItsRunAndStartsNothingUntilItIsAccepted() {
        model.edit(MINUTELY + ", concurrencyPolicy: Replace");
        model.passMinutes(1);
        Job active = model.admitted.getFirst();
        model.refused = true;
        model.passMinutes(1);
        assertThat(model.jobs).as("a due time replaces no run").containsExactly(active);

        model.succeed();
        assertThat(model.jobs).as("the run is recorded and cleaned up").isEmpty();
        model.create(Run.manual(model.cron));
        model.settle();
        assertThat(model.admittedTimes()).containsExactly("12:01");

        model.refused = false;
        model.settle();
        model.succeed();
        assertThat(model.admittedTimes()).containsExactly("12:01", "manual", "12:02");
    }

    @Test
    void aRefusedJobKeepsItsRetryUntilItIsAccepted() {
        model.edit("schedule: '1 * * * *', image: app, retryDelay: 1m");
        model.passMinutes(1);
        Job failed = model.admitted.getFirst();
        model.start(failed);
        model.refused = true;
        model.end(failed, "Failed", "BackoffLimitExceeded");
        model.passMinutes(3);
        assertThat(model.jobs).containsExactly(failed);

        model.refused = false;
        model.passMinutes(2);
        assertThat(model.admittedTimes()).containsExactly("12:01", "12:01");
    }

    /** The last run was at 14:00. An edit of a suspended job is no resumption. */
    @ParameterizedTest
    @CsvSource({
        "12:30, 'suspend: true', 'suspend: false', 12:30",
        "13:30, 'suspend: true', 'suspend: false', 14:00",
        "12:30, 'suspend: true', 'suspend: true, timeZone: Asia/Tokyo', 14:00",
        "12:30, 'suspend: false', 'timeZone: Asia/Tokyo', 14:00"})
    void onlyAResumptionTakesBackAScheduleThatIsOverAnHourAhead(String now, String firstEdit, String secondEdit,
            String cursor) {
        settleAt("14:00");
        model.succeed();
        model.succeed();
        model.edit(MINUTELY + ", " + firstEdit);
        settleAt(now);
        model.edit(MINUTELY + ", " + secondEdit);
        model.settle();

        assertThat(model.state().cursor()).isEqualTo(CronModel.at(cursor));
    }

    private void settleAt(String timeOfDay) {
        model.now = CronModel.at(timeOfDay);
        model.settle();
    }
}

package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.resources.custom.WorkloadRecord;
import dev.highlander.workloads.base.api.OrderRefusedException;
import dev.highlander.workloads.base.objects.Marks;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Each scheduled time runs exactly once. The clock starts at 12:00:30, and closing the cluster checks that no two runs overlapped. */
@Timeout(180)
@Tag("integration")
class CronRunsTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final WorkloadKey KEY = new WorkloadKey(WorkloadKind.CRON_JOB, "default", "c");

    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();

    CronRunsTest() throws InterruptedException {}

    @Test
    void aTimeRunsOnceThroughHandOversAndAfterItsJobIsDeleted() {
        start("schedule: '* * * * *'");
        cluster.stopLeader();
        cluster.pass(MINUTE);
        cluster.lead();
        cluster.kubelet.exit(running(), 0);
        cluster.until("the run is recorded",
                () -> cluster.all(CronJob.class).getFirst().getStatus().getLastSuccessfulTime() != null);
        cluster.all(Job.class).forEach(job -> cluster.client.resource(job).delete());
        cluster.stopLeader();
        cluster.lead();
        cluster.idle();
        assertThat(runs()).hasSize(1);

        cluster.pass(MINUTE);
        cluster.until("the next time runs", () -> runs().size() == 2);
    }

    @Test
    void aScheduleWithoutAZoneRunsInTheDefaultZoneThatTheControllerIsGiven() {
        cluster.apply(WorkloadKind.CRON_JOB, "c", "image: app, args: [c], schedule: '47 17 * * *'");
        cluster.lead();
        scheduled();
        cluster.leader().options().defaultTimeZone(ZoneId.of("Asia/Kathmandu"));
        cluster.until("its next run is in that zone",
                () -> cluster.status("c").nextScheduleTime().equals("2027-03-01T12:02:00Z"));
        cluster.pass(MINUTE.multipliedBy(2));
        cluster.until("it runs", () -> runs().size() == 1);
    }

    @Test
    void theStatusHasTheLastResultAndTheNextRunUnlessItIsSuspended() {
        start("schedule: '* * * * *', backoffLimit: 0, successfulJobsHistoryLimit: 0");
        cluster.pass(MINUTE);
        cluster.kubelet.exit(running(), 1);
        cluster.until("it has failed", () -> cluster.status("c").lastResult().equals("Failed"));
        cluster.pass(MINUTE);
        cluster.kubelet.exit(running(), 0);
        cluster.until("only the failed Job is left", () -> cluster.all(Job.class).size() == 1);
        cluster.idle();
        assertThat(cluster.status("c").lastResult()).isEqualTo("Succeeded");
        assertThat(cluster.status("c").nextScheduleTime()).isEqualTo("2027-03-01T12:03:00Z");

        cluster.leader().orders().suspend(KEY);
        cluster.until("it has no next run", () -> cluster.status("c").nextScheduleTime().isEmpty());
    }

    @Test
    void aTimeThatBelongedToTheReplacedCronJobDoesNotRunAgain() {
        HasMetadata replaced = cluster.client
                .resource(
                        """
                                apiVersion: batch/v1
                                kind: CronJob
                                metadata: {name: c, namespace: default}
                                spec: {schedule: '@yearly', jobTemplate: {spec: {template: {spec: {restartPolicy: Never, containers: [{name: c, image: i}]}}}}}
                                """)
                .create();
        cluster.lead();
        write("schedule: '1,30 * * * *'");
        cluster.until("it is refused", () -> cluster.reason("c").equals("NameClash"));
        cluster.pass(MINUTE);
        cluster.idle();

        cluster.client.resource(replaced).delete();
        cluster.pass(MINUTE);
        cluster.until("it is scheduled", () -> !cluster.status("c").nextScheduleTime().isEmpty());
        cluster.idle();
        assertThat(runs()).isEmpty();
        cluster.pass(Duration.ofMinutes(28));
        cluster.until("the next time runs", () -> runs().size() == 1);
    }

    @Test
    void replaceWaitsUntilTheOldRunHasEnded() {
        start("schedule: '* * * * *', concurrencyPolicy: Replace");
        cluster.pass(MINUTE);
        running();
        cluster.kubelet.slowToStop(true);
        cluster.pass(MINUTE);
        cluster.until("the old run is told to stop", () -> cluster.all(Pod.class).getFirst().isMarkedForDeletion());
        cluster.idle();
        assertThat(runs()).hasSize(1);

        cluster.kubelet.slowToStop(false);
        cluster.until("the new run starts", () -> runs().size() == 2);
    }

    @Test
    void aTimeThatComesDuringAManualRunWaitsForIt() {
        start("schedule: '1 12 * * *'");
        cluster.leader().orders().run(new WorkloadKey(WorkloadKind.CRON_JOB, "default", "c"));
        Pod manual = running();
        cluster.pass(MINUTE);
        cluster.idle();
        assertThat(runs()).hasSize(1);

        cluster.kubelet.exit(manual, 0);
        cluster.until("the scheduled run starts", () -> runs().size() == 2);
    }

    @Test
    void movingTheTimeIntoThePastCausesNoRun() {
        start("schedule: '0 17 * * *'");
        cluster.pass(Duration.ofMinutes(10));
        write("schedule: '9 12 * * *'");
        cluster.until("the edit is applied",
                () -> cluster.all(CronJob.class).getFirst().getSpec().getSchedule().equals("9 12 * * *"));
        cluster.idle();
        assertThat(runs()).isEmpty();

        cluster.pass(Duration.ofDays(1));
        cluster.until("the next day's time runs", () -> runs().size() == 1);
    }

    @Test
    void aTimePastItsDeadlineIsReportedAsMissed() {
        start("schedule: '1 * * * *', startingDeadlineSeconds: 60");
        cluster.stopLeader();
        cluster.pass(Duration.ofMinutes(10));
        cluster.lead();
        cluster.until("it says so", () -> cluster.reason("c").equals("MissedSchedule")
                && cluster.all(Event.class).stream().anyMatch(event -> event.getReason().equals("MissedSchedule")));
        assertThat(runs()).isEmpty();

        cluster.pass(Duration.ofSeconds(50 * 60 + 31));
        cluster.until("a punctual run makes it healthy", () -> runs().size() == 1 && cluster.status("c").healthy());
    }

    @Test
    void aRunThatExitsWithZeroOnEvictionIsRepeated() {
        start("schedule: '1 12 * * *', restartPolicy: Never");
        cluster.pass(MINUTE);
        cluster.kubelet.evict(running());
        cluster.until("it runs again", () -> runs().size() == 2);
    }

    @Test
    void aFailedRunIsUnhealthyAndHistoryIsLimited() {
        start("schedule: '* * * * *', restartPolicy: Never, backoffLimit: 0, failedJobsHistoryLimit: 0, successfulJobsHistoryLimit: 1");
        cluster.pass(MINUTE);
        cluster.kubelet.exit(running(), 3);
        cluster.until("the failure outlives its Job",
                () -> cluster.reason("c").equals("LastRunFailed") && cluster.all(Job.class).isEmpty());
        assertThat(cluster.status("c").lastError()).contains("exited with code 3");

        for (int i = 0; i < 2; i++) {
            cluster.pass(MINUTE);
            cluster.kubelet.exit(running(), 0);
            cluster.until("one Job is kept", () -> cluster.status("c").healthy()
                    && cluster.status("c").activeJobs() == 0 && cluster.all(Job.class).size() == 1);
        }
        assertThat(runs()).hasSize(3);
    }

    @Test
    void aRunThatCannotStartIsUnhealthyAndIsReplacedWhenTheSpecIsCorrected() {
        cluster.apply(WorkloadKind.CRON_JOB, "c", "image: missing, args: [c], timeZone: UTC, schedule: '1 12 * * *'");
        cluster.lead();
        scheduled();
        cluster.pass(MINUTE);
        cluster.until("it says why",
                () -> cluster.status("c").lastError().contains("ErrImagePull") && !cluster.status("c").healthy());

        write("schedule: '1 12 * * *'");
        cluster.pass(MINUTE);
        cluster.until("it runs", () -> runs().size() == 1 && cluster.status("c").healthy());
    }

    @Test
    void aRegularSidecarKeepsNoRunOpen() {
        start("schedule: '* * * * *', template: {spec: {containers: [{name: main}, {name: proxy, image: proxy}]}}");
        cluster.pass(MINUTE);
        cluster.kubelet.exit(running(), 0);
        cluster.until("the sidecar is stopped", () -> cluster.all(Pod.class).isEmpty());
        cluster.pass(MINUTE);
        cluster.until("the next time runs", () -> runs().size() == 2 && cluster.status("c").healthy());
    }

    @Test
    void aTimeBeforeTheCronJobExistsRunsLateAndSeesItsTime() {
        write("schedule: '1 12 * * *'");
        cluster.pass(Duration.ofMinutes(10));
        cluster.lead();

        assertThat(scheduledTime(running())).isEqualTo("2027-03-01T12:01:00Z");
    }

    @Test
    void aJobWhoseClockIsSetBackRepeatsNoTimeAndIsUnhealthyWhileItWaits() {
        start("schedule: '* * * * *', successfulJobsHistoryLimit: 0");
        for (int run = 1; run <= 3; run++) {
            cluster.pass(MINUTE);
            complete(run);
        }

        cluster.setClockBack(Duration.ofMinutes(3));
        for (int minute = 0; minute < 3; minute++) {
            cluster.until("it waits", () -> cluster.reason("c").equals("ClockSkew"));
            assertThat(cluster.status("c").healthy()).isFalse();
            cluster.pass(MINUTE);
        }
        cluster.until("it is healthy", () -> cluster.status("c").healthy());
        cluster.pass(MINUTE);
        complete(4);

        assertThat(runs()).map(CronRunsTest::scheduledTime).containsExactly("2027-03-01T12:01:00Z",
                "2027-03-01T12:02:00Z", "2027-03-01T12:03:00Z", "2027-03-01T12:04:00Z");
    }

    @Test
    void afterAClockThatWasFarAheadAResumptionGoesOnFromThePresent() {
        String spec = "schedule: '* * * * *', startingDeadlineSeconds: 45";
        start(spec);
        cluster.pass(Duration.ofDays(1));
        complete(1);
        cluster.setClockBack(Duration.ofDays(1));
        awaitError("suspend and resume the job");

        write(spec + ", suspend: true");
        cluster.until("it is suspended", () -> cluster.history("cronjob").schedule().expression().isEmpty());
        write(spec);
        cluster.until("it is resumed", () -> !cluster.history("cronjob").schedule().expression().isEmpty());
        cluster.pass(MINUTE);
        complete(2);

        assertThat(runs()).map(CronRunsTest::scheduledTime).containsExactly("2027-03-02T12:00:00Z",
                "2027-03-01T12:01:00Z");
    }

    @Test
    void neitherARetrysPauseNorItsDeadlineGrowsWhenTheClockIsSetBack() {
        start("schedule: '1 12 * * *', retryDelay: 10m, activeDeadlineSeconds: 900");
        cluster.pass(MINUTE);
        cluster.kubelet.exit(running(), 3);
        awaitError("the next starts at");
        cluster.idle();

        cluster.setClockBack(Duration.ofMinutes(30));
        cluster.pass(Duration.ofMinutes(10));

        String retry = running().getMetadata().getOwnerReferences().getFirst().getName();
        assertThat(cluster.client.batch().v1().jobs().inNamespace("default").withName(retry).require().getSpec()
                .getActiveDeadlineSeconds()).isBetween(200L, 300L);
    }

    @Test
    void aSuspendedWorkloadIsActiveWhileItRunsAndResumingItsCronJobStartsNothing() {
        start("schedule: '* * * * *'");
        cluster.pass(MINUTE);
        Pod pod = running();
        write("schedule: '* * * * *', suspend: true");
        cluster.until("it is suspended", () -> cluster.status("c").phase() == Phase.Suspended);
        assertThat(cluster.status("c").active()).isTrue();
        cluster.kubelet.exit(pod, 0);
        cluster.until("it is inactive", () -> !cluster.status("c").active());

        cluster.stopLeader();
        cluster.pass(MINUTE);
        cluster.client.batch().v1().cronjobs().inNamespace("default").withName("c")
                .patch("{\"spec\":{\"suspend\":false}}");
        cluster.until("Kubernetes has created a Job", () -> cluster.all(Job.class).size() == 2);
        cluster.lead();
        cluster.until("the Job is deleted", () -> cluster.all(Job.class).size() == 1
                && cluster.all(CronJob.class).getFirst().getSpec().getSuspend());
        assertThat(runs()).hasSize(1);
    }

    @Test
    void everyMissedTimeIsCaughtUpInOrderIfThePolicySaysSo() {
        start("schedule: '0 */6 * * *', catchUpPolicy: All");
        cluster.stopLeader();
        cluster.pass(Duration.ofHours(18));
        cluster.lead();

        IntStream.rangeClosed(1, 3).forEach(this::complete);
        assertThat(runs()).map(CronRunsTest::scheduledTime).containsExactly("2027-03-01T18:00:00Z",
                "2027-03-02T00:00:00Z", "2027-03-02T06:00:00Z");

        write("schedule: '0 */6 * * *', catchUpPolicy: All, concurrencyPolicy: Replace");
        cluster.until("it is refused",
                () -> cluster.status("c").lastError().contains("set concurrencyPolicy to Forbid or Allow"));
    }

    @Test
    void aBackfillRunsEachTimeOnceAndLetsTheScheduleGoFirst() {
        WorkloadKey key = new WorkloadKey(WorkloadKind.CRON_JOB, "default", "c");
        Instant from = Instant.parse("2027-03-01T11:58:00Z");
        start("schedule: '* * * * *', concurrencyPolicy: Replace, successfulJobsHistoryLimit: 0");
        assertThat(cluster.leader().orders().backfill(key, from, from.plus(MINUTE), false))
                .endsWith("queued 2 of 2 scheduled times");
        running();
        assertThat(cluster.leader().orders().backfill(key, from, from.plus(MINUTE), true)).contains("queued 0 of 2");

        cluster.pass(MINUTE);
        cluster.stopLeader();
        cluster.lead();
        IntStream.rangeClosed(1, 3).forEach(this::complete);
        cluster.until("the Jobs are pruned", () -> cluster.all(Job.class).isEmpty());
        assertThat(cluster.leader().orders().backfill(key, from, cluster.clock.instant(), false))
                .contains("queued 1 of 4");
        complete(4);
        assertThat(cluster.leader().orders().backfill(key, from, from, true)).contains("queued 1 of 1");
        complete(5);

        assertThat(runs()).map(pod -> scheduledTime(pod).substring(11, 16)).containsExactly("11:58", "12:01", "11:59",
                "12:00", "11:58");
        assertThatThrownBy(
                () -> cluster.leader().orders().backfill(key, from.plusSeconds(1), from.plusSeconds(1), false))
                .isInstanceOf(OrderRefusedException.class)
                .hasMessageContaining("the next time after that is 2027-03-01T11:59:00Z");
        assertThatThrownBy(() -> cluster.leader().orders().backfill(key, from, from.plus(Duration.ofDays(1)), false))
                .hasMessageContaining("up to now");
        assertThatThrownBy(() -> cluster.leader().orders().backfill(key, from.minus(Duration.ofDays(70)), from, false))
                .hasMessageContaining("100000 or more scheduled times");
    }

    @Test
    void aRunThatEndsWithoutALeaderIsRecordedBeforeItsJobIsPruned() {
        start("schedule: '1 12 * * *', successfulJobsHistoryLimit: 0");
        cluster.pass(MINUTE);
        Pod pod = running();
        cluster.until("the CronJob lists it", () -> cluster.all(CronJob.class).stream()
                .anyMatch(cron -> cron.getStatus() != null && !cron.getStatus().getActive().isEmpty()));
        cluster.stopLeader();
        cluster.kubelet.exit(pod, 0);
        cluster.until("the Job is complete",
                () -> cluster.all(Job.class).stream().allMatch(job -> job.getStatus().getCompletionTime() != null));
        // Any change of the CronJob, such as its adoption, makes the cluster's own controller look at the Jobs.
        cluster.client.resource(cluster.all(CronJob.class).getFirst()).patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\":{\"annotations\":{\"touched\":\"yes\"}}}");
        cluster.until("it has looked", () -> cluster.all(CronJob.class).getFirst().getStatus().getActive().isEmpty());
        assertThat(cluster.all(Job.class)).hasSize(1);

        cluster.lead();
        cluster.until("the Job is pruned", () -> cluster.all(Job.class).isEmpty());
        assertThat(cluster.all(WorkloadRecord.class)).map(record -> record.getSpec().lastRun().job())
                .contains(pod.getMetadata().getOwnerReferences().getFirst().getName());
    }

    @Test
    void aRunThatIsEvictedForStorageIsRepeated() {
        start("schedule: '1 12 * * *', restartPolicy: Never");
        cluster.pass(MINUTE);
        cluster.evictForStorage(running());
        cluster.until("it runs again", () -> runs().size() == 2);
    }

    @Test
    void interruptedAttemptsCountAgainstTheLimitAcrossJobsAndLeaders() {
        start("schedule: '1 12 * * *', backoffLimit: 2");
        cluster.pass(MINUTE);
        cluster.kubelet.exit(running(), 3);
        cluster.until("the failure is stored", () -> !cluster.history("runs.").runs().isEmpty());
        cluster.pass(MINUTE);
        cluster.client.resource(running()).delete();
        cluster.until("a second Job repeats it", () -> runs().size() == 3);
        cluster.stopLeader();
        cluster.pass(MINUTE);
        cluster.kubelet.exit(runs().getLast(), 4);
        cluster.lead();

        RecordedRun run = stored(RunResult.Failed);
        assertThat(run.attempts()).map(Attempt::result).containsExactly(RunResult.Failed, RunResult.Interrupted,
                RunResult.Failed);
        assertThat(run.attemptCount()).isEqualTo(3);
        assertThat(run.message()).isEqualTo("main exited with code 4");
        assertThat(run.attempts().getLast().output()).as("this node serves no logs")
                .contains("the output is unavailable");
        assertThat(runs()).hasSize(3);
    }

    @Test
    void theNextRunWaitsUntilAStoppedOneHasEnded() {
        start("schedule: '1 12 * * *'");
        cluster.pass(MINUTE);
        running();
        cluster.kubelet.slowToStop(true);
        cluster.leader().orders().stop(KEY, Optional.empty());
        cluster.leader().orders().run(KEY);
        cluster.until("it is told to stop", () -> cluster.all(Pod.class).getFirst().isMarkedForDeletion());
        cluster.pass(MINUTE);
        cluster.idle();
        assertThat(runs()).hasSize(1);

        cluster.kubelet.slowToStop(false);
        assertThat(stored(RunResult.Stopped).attemptCount()).isOne();
        assertThat(cluster.history("cronjob.").lastRun()).as("neither a success nor a failure")
                .isEqualTo(RunHistory.LastRun.EMPTY);
        complete(2);
        assertThat(cluster.history("cronjob.").succeeded()).isEmpty();
    }

    @Test
    void aRunThatExitsWithZeroAtItsDeadlineHasTimedOutAlsoForTheNextLeader() {
        start("schedule: '1 12 * * *', activeDeadlineSeconds: 30");
        cluster.pass(MINUTE);
        running();
        cluster.pass(MINUTE);
        stored(RunResult.TimedOut);
        cluster.stopLeader();
        cluster.lead();
        cluster.until("it says why", () -> cluster.status("c").lastError().contains("activeDeadlineSeconds (30)"));
        assertThat(cluster.leader().queries().runs(KEY)).map(RecordedRun::result).containsExactly(RunResult.TimedOut);
    }

    @Test
    void theHistoryIsInNoCacheAndGoesWithItsWorkload() {
        start("schedule: '1 12 * * *'");
        cluster.pass(MINUTE);
        running();
        cluster.all(Job.class).forEach(job -> cluster.client.resource(job).delete());
        assertThat(stored(RunResult.Interrupted).message()).contains("it was deleted, or replaced");
        assertThat(cluster.leader().context().cache.records()).allMatch(record -> record.getSpec().runs().isEmpty());

        cluster.delete(WorkloadKind.CRON_JOB, "c");
        cluster.until("no record is left", () -> cluster.all(WorkloadRecord.class).isEmpty());
    }

    @Test
    void aFullHistoryOfVersion060IsArchivedAndLaterRunsDoNotRewriteIt() {
        start("schedule: '* * * * *'");
        List<RecordedRun> old = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            String time = Instant.ofEpochSecond(i).toString();
            old.add(new RecordedRun("c-" + i, time, time, time, i == 0 ? RunResult.Failed : RunResult.Succeeded, "", 1,
                    List.of()));
        }
        WorkloadRecord record = new WorkloadRecord();
        record.setMetadata(new ObjectMetaBuilder().withNamespace("default").withName("runs.cronjob.c.default").build());
        record.setSpec(RunHistory.EMPTY.withRuns(old));
        cluster.client.resource(record).create();
        cluster.until("it is read whole", () -> cluster.leader().queries().runs(KEY).equals(old.reversed()));

        cluster.pass(MINUTE);
        complete(1);
        stored(RunResult.Succeeded);
        cluster.pass(MINUTE);
        complete(2);
        cluster.until("the second run is stored", () -> cluster.history("runs.").runs().size() == 2);

        assertThat(cluster.history("runs-archive.").runs()).isEqualTo(old);
        assertThat(cluster.leader().queries().runs(KEY)).hasSize(101).endsWith(old.get(2), old.getFirst());
        cluster.delete(WorkloadKind.CRON_JOB, "c");
        cluster.until("no record is left", () -> cluster.all(WorkloadRecord.class).isEmpty());
    }

    @Test
    void aHistoryThatCannotBeWrittenDelaysNoRunAndCatchesUp() {
        start("schedule: '* * * * *', successfulJobsHistoryLimit: 0");
        WorkloadRecord obstacle = new WorkloadRecord();
        obstacle.setMetadata(new ObjectMetaBuilder().withNamespace("default").withName("runs.cronjob.c.default")
                .addToAnnotations(Marks.EPOCH, "99").build());
        cluster.client.resource(obstacle).create();
        for (int number = 1; number <= 2; number++) {
            cluster.pass(MINUTE);
            complete(number);
        }
        assertThat(cluster.history("runs.").runs()).isEmpty();

        cluster.client.resource(obstacle).delete();
        cluster.pass(Duration.ofSeconds(31));
        cluster.until("both are stored", () -> cluster.history("runs.").runs().stream()
                .filter(run -> run.result() == RunResult.Succeeded).count() == 2);
    }

    @Test
    void aNewLeaderFindsARunOverdueByTheHistoryAndLetsItFinish() {
        start("schedule: '1 12 * * *', successfulJobsHistoryLimit: 0");
        cluster.pass(MINUTE);
        running();
        cluster.pass(Duration.ofMinutes(30));
        complete(1);
        stored(RunResult.Succeeded);
        cluster.until("the Job is pruned", () -> cluster.all(Job.class).isEmpty());
        String name = cluster.leader().orders().startRun(KEY);
        running();
        cluster.stopLeader();
        cluster.pass(Duration.ofMinutes(91));
        cluster.lead();
        cluster.until("it is overdue", () -> cluster.reason("c").equals("RunOverdue"));
        assertThat(cluster.status("c").lastError()).contains(name, "the longest successful run took 30m");
        complete(2);
        cluster.until("it is healthy", () -> cluster.status("c").healthy());
    }

    @Test
    void delayedRetriesOutlastALeaderAndTimeOutInAPauseWithoutAnotherStart() {
        start("schedule: '1 12 * * *', retryDelay: 10m, activeDeadlineSeconds: 900");
        cluster.pass(MINUTE);
        cluster.kubelet.exit(running(), 3);
        awaitError("main exited with code 3; the next starts at 2027-03-01T12:11:30Z");
        cluster.stopLeader();
        cluster.pass(Duration.ofMinutes(10));
        cluster.lead();
        cluster.kubelet.exit(running(), 4);
        awaitError("the run times out at 2027-03-01T12:16:30Z");
        cluster.pass(Duration.ofMinutes(5));
        cluster.until("the last Job has started without a pod", () -> cluster.all(Job.class).stream()
                .anyMatch(job -> job.getSpec().getParallelism() == 0 && job.getStatus().getStartTime() != null));
        cluster.pass(MINUTE);
        RecordedRun run = stored(RunResult.TimedOut);
        assertThat(run.message()).contains("activeDeadlineSeconds (900)", "code 4");
        assertThat(run.attempts()).map(Attempt::exitCode).containsExactly(3, 4);
        assertThat(runs()).hasSize(2);
    }

    @Test
    void aRunKeepsItsAuthorsThroughARetryAndAChangeOfLeaders() {
        start("schedule: '@yearly', retryDelay: 1m");
        cluster.leader().orders().by("ci").run(KEY);
        cluster.kubelet.exit(running(), 3);
        awaitError("the next starts at");
        cluster.stopLeader();
        cluster.pass(Duration.ofMinutes(2));
        cluster.lead();
        running();
        // A leader might end the run between the two orders.
        cluster.leader().standDown();
        cluster.leader().orders().by("ops").stop(KEY, Optional.empty());
        cluster.leader().orders().by("support").stop(KEY, Optional.empty());
        cluster.lead();

        assertThat(stored(RunResult.Stopped)).extracting(RecordedRun::startedBy, RecordedRun::stoppedBy)
                .containsExactly("ci", "ops");
    }

    @Test
    void aRetryAndTheHistoryKeepTheParametersAndNoOtherVariableCanBeSet() {
        start("schedule: '@yearly', env: {E: e}, parameters: {A: a, B: $b}");
        WorkloadOrders orders = cluster.leader().orders();
        assertThatThrownBy(() -> orders.startRun(KEY, Map.of("E", "x"))).hasMessageContaining("expected one of A, B");
        assertThatThrownBy(() -> orders.startRun(KEY, Map.of("A", "x".repeat(1024)))).hasMessageContaining("1024");
        orders.startRun(KEY, Map.of("A", "$(E)"));
        Pod first = running();
        write("schedule: '@yearly', env: {E: e}, parameters: {A: a, B: new}");
        cluster.until("the edit is applied", () -> Map.of("A", "a", "B", "new")
                .equals(cluster.leader().queries().reports().getFirst().details().get("parameters")));
        cluster.kubelet.evict(first);
        complete(2);
        assertThat(runs()).allSatisfy(pod -> assertThat(pod.getSpec().getContainers().getFirst().getEnv())
                .map(EnvVar::getValue).containsExactlyInAnyOrder("e", "$$(E)", "$$b"));
        assertThat(stored(RunResult.Succeeded).parameters()).isEqualTo(Map.of("A", "$(E)", "B", "$b"));
    }

    private void awaitError(String text) {
        cluster.until("the status says: " + text, () -> cluster.status("c").lastError().contains(text));
    }

    /** Waits until the history has exactly one run, with this result. */
    private RecordedRun stored(RunResult result) {
        cluster.until("the run is stored as " + result, () -> cluster.history("runs.").runs().stream()
                .map(RecordedRun::result).toList().equals(List.of(result)));
        return cluster.history("runs.").runs().getFirst();
    }

    /** Waits for the run of that number, lets it succeed, and waits until that is recorded. */
    private void complete(int number) {
        cluster.until("run " + number + " has started", () -> runs().size() == number);
        Pod pod = runs().getLast();
        cluster.kubelet.exit(pod, 0);
        cluster.until("it is recorded", () -> cluster.all(WorkloadRecord.class).stream().anyMatch(record -> record
                .getSpec().lastRun().job().equals(pod.getMetadata().getOwnerReferences().getFirst().getName())));
    }

    static String scheduledTime(Pod pod) {
        return pod.getSpec().getContainers().getFirst().getEnv().stream()
                .filter(variable -> variable.getName().equals("HIGHLANDER_SCHEDULED_TIME"))
                .findFirst().orElseThrow().getValue();
    }

    private void start(String spec) {
        write(spec);
        cluster.lead();
        scheduled();
    }

    private void scheduled() {
        cluster.until("it is scheduled",
                () -> cluster.status("c").phase() == Phase.Scheduled
                        && !cluster.leader().clusterMoves().runRecords().isEmpty());
    }

    private void write(String spec) {
        cluster.apply(WorkloadKind.CRON_JOB, "c", "image: app, args: [c], timeZone: UTC, " + spec);
    }

    private Pod running() {
        cluster.until("a run is active",
                () -> cluster.kubelet.running("c").size() == 1 && cluster.status("c").activeJobs() == 1);
        return cluster.kubelet.running("c").getFirst();
    }

    private List<Pod> runs() {
        return cluster.kubelet.started("c");
    }
}

package dev.highlander.workloads.cron.rules;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.host.StartClaim;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.base.objects.Marks;
import dev.highlander.workloads.base.runs.JobAttempts;
import dev.highlander.workloads.cron.Backfill;
import io.fabric8.kubernetes.api.model.ContainerBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatusBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Each test begins with the active run of 12:01. */
class RepairStepTest {
    private static final Instant TIME = CronModel.at("12:01");

    private final CronModel model = new CronModel("schedule: '1 * * * *', image: app");
    private final Job job;
    private final Pod pod;

    RepairStepTest() {
        model.passMinutes(1);
        job = model.admitted.getFirst();
        pod = model.start(job);
    }

    @Test
    void aJobIsPrunedOnlyAfterItsRunIsInTheHistory() {
        model.edit("schedule: '1 * * * *', image: app, successfulJobsHistoryLimit: 0");
        model.recordsRuns = false;
        model.succeed();
        assertThat(model.jobs).containsExactly(job);

        model.recordsRuns = true;
        model.settle();
        assertThat(model.jobs).isEmpty();
    }

    @Test
    void jobsDoNotPileUpWhileTheHistoryCannotBeWritten() {
        model.recordsRuns = false;
        for (int run = 0; run < 30; run++) {
            model.succeed();
            model.now = model.now.plusSeconds(3600);
            model.settle();
        }
        assertThat(model.state().runs()).filteredOn(Run::finished).hasSize(3 + 20);
    }

    @Test
    void aSuccessWhosePodIsLostBeforeKubernetesCountsItIsNotRetried() {
        recordAttempt(job, RunResult.Succeeded);
        model.pods.clear();
        model.settle();

        assertThat(job.getSpec().getSuspend()).as("the Job gets no other pod").isTrue();
        assertThat(hasSucceeded(TIME)).isTrue();
    }

    @Test
    void aSuccessThatTurnsOutToBeAnEvictionCountsOnlyAfterItsRetry() {
        model.succeed();
        recordAttempt(job, RunResult.Interrupted);
        model.settle();
        assertThat(hasSucceeded(TIME)).isFalse();

        model.succeed();
        assertThat(model.admittedTimes()).containsExactly("12:01", "12:01");
        assertThat(hasSucceeded(TIME)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"1, Never", "2, OnFailure"})
    void theLastAttemptOfARunIsNotRestartedInPlace(int backoffLimit, String restartPolicy) {
        model.edit("schedule: '1 * * * *', image: app, backoffLimit: " + backoffLimit);
        model.cron.getSpec().getJobTemplate().getSpec().getTemplate().getSpec().setRestartPolicy("OnFailure");
        model.succeed();
        recordAttempt(job, RunResult.Interrupted);
        model.settle();

        assertThat(model.admitted).hasSize(2);
        assertThat(model.admitted.getLast().getSpec().getTemplate().getSpec().getRestartPolicy())
                .isEqualTo(restartPolicy);
    }

    @Test
    void aFullQuotaDoesNotCostAJobWhoseTimeIsStillInTheBacklog() {
        model.succeed();
        model.jobs.remove(job);
        model.backfill("11:01", "11:01");
        model.end(model.admitted.getLast(), "Complete", "");
        assertThat(CronRules.makeRoom(model.state())).isEmpty();

        model.settle();
        assertThat(CronRules.makeRoom(model.state())).isPresent();
    }

    @Test
    void aFullQuotaCostsNeitherAnActiveJobNorOneWhoseResultIsNotSaved() {
        RunHistory unsaved = model.history;
        model.history = unsaved.with(new RunHistory.LastRun("other", model.now.toString(), ""));
        assertThat(CronRules.makeRoom(model.state())).isEmpty();

        model.history = unsaved;
        model.end(job, "Complete", "");
        assertThat(CronRules.makeRoom(model.state())).isEmpty();

        model.settle();
        assertThat(CronRules.makeRoom(model.state())).isPresent();
    }

    @Test
    void aBackfillThatTurnsOutToBeEvictedIsRetried() {
        model.succeed();
        model.backfill("11:01", "11:01");
        model.succeed();
        recordAttempt(model.admitted.getLast(), RunResult.Interrupted);
        model.settle();

        assertThat(model.admittedTimes()).containsExactly("12:01", "11:01", "11:01");
        assertThat(hasSucceeded(CronModel.at("11:01"))).isFalse();
        assertThat(hasSucceeded(TIME)).isTrue();
    }

    @Test
    void anEvictedRerunDoesNotUndoTheFirstSuccess() {
        model.succeed();
        rerun();
        recordAttempt(model.admitted.getLast(), RunResult.Interrupted);
        model.succeed();

        assertThat(hasSucceeded(TIME)).isTrue();
    }

    @Test
    void anActiveRerunDoesNotUndoASuccessWhoseJobIsGone() {
        model.succeed();
        model.jobs.clear();
        rerun();

        assertThat(hasSucceeded(TIME)).isTrue();
    }

    @Test
    void aJobThatIsBeingDeletedIsNotRetried() {
        job.getMetadata().setDeletionTimestamp(model.now.toString());
        recordAttempt(job, RunResult.Interrupted);
        model.succeed();

        assertThat(model.admitted).hasSize(1);
    }

    @Test
    void aRunThatMayHaveStartedAmongLostChangesIsNotRetried() {
        job.getSpec().getTemplate().getMetadata().getAnnotations().put(StartClaim.IN_DOUBT, "true");
        recordAttempt(job, RunResult.Interrupted);
        model.succeed();

        assertThat(model.admitted).hasSize(1);
    }

    @Test
    void aStopIsNotConfirmedByTheConditionFromBeforeTheAdmission() {
        job.setStatus(new JobStatusBuilder().addNewCondition().withType("Suspended").withStatus("True").endCondition()
                .build());
        job.getMetadata().getAnnotations().put(Marks.STOP_REQUESTED, model.now.toString());
        model.settle();
        assertThat(new Run(job).finished()).isFalse();

        job.getStatus().getConditions().clear();
        model.settle();
        assertThat(new Run(job).stopped()).isTrue();
    }

    @Test
    void aRunIsNotStoppedWhileItsJobCountsAPodThatTheLeaderHasYetToSee() {
        model.pods.clear();
        job.getMetadata().getAnnotations().put(Marks.STOP_REQUESTED, model.now.toString());
        job.getSpec().setSuspend(true);
        model.addCondition(job, "Suspended", "JobSuspended");

        job.getStatus().setTerminating(1);
        assertThat(new Run(job).finished()).isFalse();
        job.getStatus().setTerminating(0);
        assertThat(new Run(job).stopped()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void besideASidecarTheMainContainerDecidesBetweenSuccessAndRetry(int exitCode) {
        pod.getSpec().setRestartPolicy("Never");
        pod.getSpec().setContainers(List.of(new ContainerBuilder().withName("main").build()));
        pod.setStatus(new PodStatusBuilder().withPhase("Running")
                .addNewContainerStatus().withName("main").withNewState().withNewTerminated().withExitCode(exitCode)
                .endTerminated().endState().endContainerStatus()
                .addNewContainerStatus().withName("proxy").endContainerStatus().build());
        model.settle();

        assertThat(hasSucceeded(TIME)).isEqualTo(exitCode == 0);
        assertThat(model.pods.contains(pod)).isEqualTo(exitCode == 0);
    }

    @ParameterizedTest
    @CsvSource({"true, true, 0", "true, false, 1", "false, true, 1"})
    void aRestoredPodIsRemovedOnlyIfItsJobWouldStartAnother(boolean restored, boolean orphaned, int podsLeft) {
        if (restored) {
            pod.getMetadata().setLabels(Map.of("velero.io/restore-name", "monday"));
        }
        if (orphaned) {
            pod.getMetadata().setOwnerReferences(List.of());
        }
        model.settle();

        assertThat(model.pods).hasSize(podsLeft);
    }

    @Test
    void aRestoredPodIsLeftAloneIfItIsOfAnotherJobOrIsBeingDeleted() {
        pod.getMetadata().setLabels(Map.of("velero.io/restore-name", "monday"));
        pod.getMetadata().setOwnerReferences(List.of());
        pod.getMetadata().setDeletionTimestamp(model.now.toString());
        assertThat(RepairStep.next(model.state())).isNull();

        pod.getMetadata().setDeletionTimestamp(null);
        assertThat(RepairStep.next(model.state())).isInstanceOf(CronAction.Delete.class);

        pod.getMetadata().setName("another-job-pod");
        assertThat(RepairStep.next(model.state())).isNull();
    }

    @ParameterizedTest
    @CsvSource({"'', BackoffLimitExceeded", "', retryDelay: 1m', DeadlineExceeded"})
    void aRunThatKubernetesHasGivenUpGetsNoOtherJob(String delay, String reason) {
        model.succeed();
        model.edit("schedule: '2 * * * *', image: app" + delay);
        model.settle();
        model.passMinutes(1);
        model.end(model.admitted.getLast(), "Failed", reason);
        model.passMinutes(5);

        assertThat(model.admittedTimes()).containsExactly("12:01", "12:02");
    }

    @Test
    void anEvictedManualRunIsRetriedToo() {
        model.succeed();
        model.create(Run.manual(model.cron));
        model.settle();
        recordAttempt(model.admitted.getLast(), RunResult.Interrupted);
        model.succeed();

        assertThat(model.admittedTimes()).containsExactly("12:01", "manual", "manual");
    }

    private boolean hasSucceeded(Instant time) {
        return model.state().recordedSuccesses().contains(time);
    }

    private void rerun() {
        model.history = model.history.with(Backfill.of(model.state(), TIME, TIME, true).backlog());
        model.passMinutes(1);
        assertThat(model.admitted).hasSize(2);
    }

    /** An attempt whose program has exited with 0. */
    private void recordAttempt(Job of, RunResult result) {
        Attempt attempt = new Attempt(of.getMetadata().getUid(), "pod", "main", model.now.toString(),
                model.now.toString(),
                result, result == RunResult.Succeeded ? Attempt.Cause.None : Attempt.Cause.Evicted, 0, "", "", "");
        of.setMetadata(JobAttempts.with(of, Stream.of(attempt)).getMetadata());
    }
}

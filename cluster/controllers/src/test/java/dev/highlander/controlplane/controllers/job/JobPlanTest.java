package dev.highlander.controlplane.controllers.job;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import dev.highlander.reconcile.Events;
import dev.highlander.reconcile.internal.Deadlines;
import dev.highlander.testkit.ManualTime;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.api.model.batch.v1.JobStatus;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class JobPlanTest {
    private static final Instant NOW = Instant.parse("2026-01-01T12:00:00Z");

    @Test
    void aNewJobGetsItsPodsAndItsFirstStatus() {
        JobPlan plan = plan(job(5, 2).build());
        assertThat(plan.podChanges().created()).containsExactly(-1, -1);
        assertThat(plan.status().getActive()).isEqualTo(2);
        assertThat(plan.status().getStartTime()).isEqualTo("2026-01-01T12:00:00Z");
        assertThat(plan.status().getConditions()).isEmpty();
    }

    @Test
    void anEndedPodIsWrittenDownThenLetGoThenCounted() {
        Job job = job(1, 1).build();
        Pod pod = pod("a", "Succeeded").build();

        JobPlan first = plan(job, pod);
        assertThat(first.released()).isEmpty();
        assertThat(first.status().getUncountedTerminatedPods().getSucceeded()).containsExactly("a");
        assertThat(first.status().getSucceeded()).isNull();
        assertThat(types(first.status())).containsExactly("SuccessCriteriaMet");

        job = with(job, first.status());
        JobPlan second = plan(job, pod);
        assertThat(second.released()).extracting(JobPod::uid).containsExactly("a");
        assertThat(second.status().getUncountedTerminatedPods().getSucceeded()).isEmpty();
        assertThat(second.status().getSucceeded()).isEqualTo(1);
        assertThat(types(second.status())).containsExactly("SuccessCriteriaMet", "Complete");
        assertThat(second.status().getCompletionTime()).isNotNull();
        // If the second reconcile crashes before writing the status, the pod still shows the progress.
        assertThat(plan(job, untracked(pod)).status()).isEqualTo(second.status());
        assertThat(JobEvent.between(first.status(), second.status(), JobSettings.of(job)))
                .containsExactly(new JobEvent(Events.Type.NORMAL, "Completed", "Job completed"));
    }

    @Test
    void aCopyThatLagsDoesNotHaveAPodCountedTwice() {
        Job job = job(2, 1).build();
        Pod pod = pod("a", "Succeeded").build();
        job = with(job, plan(job, pod).status());
        JobSnapshot snapshot = new JobSnapshot(job, List.of(pod), JobMemory.NONE, NOW);
        JobPlan plan = JobPlan.of(snapshot);
        JobMemory memory = JobMemory.NONE.released(snapshot, plan);
        job = with(job, plan.status());

        JobSnapshot lagging = new JobSnapshot(job, List.of(pod), memory, NOW);
        assertThat(JobPlan.of(lagging).status().getSucceeded()).isEqualTo(1);
        assertThat(JobPlan.of(lagging).status().getUncountedTerminatedPods().getSucceeded()).isEmpty();
        JobSnapshot current = new JobSnapshot(job, List.of(untracked(pod)), memory, NOW);
        assertThat(memory.released(current, JobPlan.of(current)).released()).isEmpty();
    }

    @Test
    void failuresInARowPauseTheJobTenSecondsAndTwiceAsLongEachTime() {
        Job job = job(1, 1).build();
        Pod first = ended("a", "Failed", NOW.minusSeconds(4)).build();
        JobPlan plan = plan(job, first);
        assertThat(plan.podChanges().created()).isEmpty();
        assertThat(plan.again()).isEqualTo(Duration.ofSeconds(6));
        Pod second = ended("b", "Failed", NOW.minusSeconds(1)).build();
        assertThat(plan(job, first, second).again()).isEqualTo(Duration.ofSeconds(19));

        Pod success = ended("c", "Succeeded", NOW.minusSeconds(2)).build();
        assertThat(plan(job(3, 1).build(), first, second, success).again()).isEqualTo(Duration.ofSeconds(9));
        assertThat(plan(job(3, 1).build(), first, success).podChanges().created()).hasSize(1);
    }

    @Test
    void neitherAPauseNorADeadlineGrowsWhenTheClockIsSetBack() {
        ManualTime time = new ManualTime();
        Deadlines deadlines = Deadlines.monotonic(time);
        Job job = job(1, 1).editSpec().withActiveDeadlineSeconds(60L).endSpec().withNewStatus()
                .withStartTime(NOW.toString()).endStatus().build();
        JobMemory failed = new JobMemory(new FailureStreak(1, NOW), Set.of());
        assertThat(JobPlan.of(new JobSnapshot(job, List.of(), failed, NOW, deadlines)).again()).hasSeconds(10);

        time.advance(Duration.ofSeconds(10));
        JobPlan later = JobPlan.of(new JobSnapshot(job, List.of(), failed, NOW.minusSeconds(240), deadlines));

        assertThat(later.podChanges().created()).hasSize(1);
        assertThat(later.again()).hasSeconds(50);
    }

    @Test
    void aPauseOutlastsThePodsThatCausedIt() {
        JobMemory memory = new JobMemory(new FailureStreak(1, NOW.minusSeconds(3)), Set.of());
        JobPlan plan = JobPlan.of(new JobSnapshot(job(1, 1).build(), List.of(), memory, NOW));
        assertThat(plan.podChanges().created()).isEmpty();
        assertThat(plan.again()).isEqualTo(Duration.ofSeconds(7));
    }

    @Test
    void theRetryDelayDoublesUpToTenMinutes() {
        assertThat(pauseLeft(new FailureStreak(6, NOW))).hasSeconds(320);
        assertThat(pauseLeft(new FailureStreak(7, NOW))).hasMinutes(10);
    }

    @Test
    void nodeClockAheadDoesNotExtendBackoff() {
        assertThat(plan(job(1, 1).build(), ended("a", "Failed", NOW.plusSeconds(900)).build()).again())
                .isEqualTo(Duration.ofSeconds(10));
    }

    @Test
    void aJobFailsInStepsWhenItsLimitIsExceeded() {
        Job job = job(3, 2).editSpec().withBackoffLimit(0).endSpec().build();
        Pod failed = pod("a", "Failed").build();
        Pod running = pod("b", "Running").build();
        JobPlan announced = plan(job, failed, running);
        assertThat(types(announced.status())).containsExactly("FailureTarget");
        assertThat(announced.podChanges()).isEqualTo(PodChanges.UNCHANGED);

        job = with(job, announced.status());
        JobPlan dismissed = plan(job, failed, running);
        assertThat(dismissed.podChanges().dismissed()).extracting(JobPod::uid).containsExactly("b");
        assertThat(dismissed.released()).extracting(JobPod::uid).containsExactly("a");
        assertThat(dismissed.status().getFailed()).isEqualTo(1);
        assertThat(dismissed.status().getUncountedTerminatedPods().getFailed()).containsExactly("b");

        job = with(job, dismissed.status());
        JobPlan over = plan(job);
        assertThat(over.status().getFailed()).isEqualTo(2);
        assertThat(over.status().getConditions()).extracting(JobCondition::getType, JobCondition::getReason)
                .containsExactly(tuple("FailureTarget", "BackoffLimitExceeded"),
                        tuple("Failed", "BackoffLimitExceeded"));
        assertThat(JobEvent.between(dismissed.status(), over.status(), JobSettings.of(job))).containsExactly(
                new JobEvent(Events.Type.WARNING, "BackoffLimitExceeded",
                        "Job has reached the specified backoff limit"));
    }

    @Test
    void restartsOnTheNodeCountTowardsTheLimit() {
        Job job = job(1, 1).editSpec().withBackoffLimit(2).editTemplate().editSpec().withRestartPolicy("OnFailure")
                .endSpec().endTemplate().endSpec().build();
        for (int restarts = 1; restarts <= 2; restarts++) {
            Pod pod = pod("a", "Running").editStatus().addNewContainerStatus().withRestartCount(restarts)
                    .endContainerStatus().endStatus().build();
            assertThat(types(plan(job, pod).status())).hasSize(restarts - 1);
        }
    }

    @Test
    void suspendedJobHasNoPodsAndResumingRestartsItsDeadline() {
        Job job = job(1, 1).editSpec().withActiveDeadlineSeconds(60L).withSuspend(true).endSpec().withNewStatus()
                .withStartTime("2026-01-01T11:00:00Z").endStatus().build();
        JobPlan suspended = plan(job, pod("a", "Running").build());
        assertThat(suspended.podChanges().surplus()).hasSize(1);
        assertThat(suspended.status().getFailed()).isNull();
        assertThat(suspended.status().getConditions()).extracting(JobCondition::getReason)
                .containsExactly("JobSuspended");
        assertThat(suspended.again()).isNull();

        job = new JobBuilder(with(job, suspended.status())).editSpec().withSuspend(false).endSpec().build();
        JobPlan resumed = plan(job);
        assertThat(resumed.podChanges().created()).hasSize(1);
        assertThat(resumed.status().getStartTime()).isEqualTo("2026-01-01T12:00:00Z");
        assertThat(resumed.status().getConditions()).extracting(JobCondition::getStatus, JobCondition::getReason)
                .containsExactly(tuple("False", "JobResumed"));
        assertThat(resumed.again()).isEqualTo(Duration.ofSeconds(60));
        assertThat(JobEvent.between(suspended.status(), resumed.status(), JobSettings.of(job)))
                .extracting(JobEvent::reason)
                .containsExactly("Resumed");
    }

    @Test
    void aJobWithoutACountTakesNoNewPodAfterTheFirstSuccess() {
        Job job = job(0, 3).editSpec().withCompletions(null).endSpec().build();
        assertThat(plan(job).podChanges().created()).hasSize(3);
        JobPlan plan = plan(job, pod("a", "Succeeded").build(), pod("b", "Running").build());
        assertThat(plan.podChanges()).isEqualTo(PodChanges.UNCHANGED);
        assertThat(plan.status().getConditions()).isEmpty();
        assertThat(types(plan(job, pod("a", "Succeeded").build(), pod("b", "Failed").build()).status()))
                .containsExactly("SuccessCriteriaMet");
    }

    @Test
    void aPodThatIsBeingDeletedIsReplacedAtOnceOrWhenItHasEnded() {
        Pod leaving = pod("a", "Running").editMetadata().withDeletionTimestamp("2026-01-01T11:59:00Z").endMetadata()
                .build();
        Job impatient = job(1, 1).editSpec().withPodReplacementPolicy("TerminatingOrFailed").endSpec().build();
        assertThat(plan(impatient, leaving).podChanges().created()).hasSize(1);
        assertThat(plan(impatient, leaving).status().getUncountedTerminatedPods().getFailed()).containsExactly("a");
        Job patient = job(1, 1).editSpec().withPodReplacementPolicy("Failed").endSpec().build();
        assertThat(plan(patient, leaving).podChanges().created()).isEmpty();
        assertThat(plan(patient, leaving).status().getTerminating()).isEqualTo(1);
    }

    @Test
    void aRuleForFailuresFailsTheJobOrItsIndexOrOverlooksThem() {
        Job job = job(2, 2).editSpec().withCompletionMode("Indexed").withBackoffLimitPerIndex(5)
                .withNewPodFailurePolicy()
                .addNewRule().withAction("FailJob").withNewOnExitCodes().withOperator("In").withValues(42)
                .withContainerName("main").endOnExitCodes().endRule()
                .addNewRule().withAction("FailIndex").withNewOnExitCodes().withOperator("NotIn").withValues(1, 2)
                .endOnExitCodes().endRule()
                .addNewRule().withAction("Ignore").addNewOnPodCondition().withType("DisruptionTarget")
                .withStatus("True").endOnPodCondition().endRule().endPodFailurePolicy().endSpec().build();
        JobCondition failed = plan(job, exited("a", 0, 42)).status().getConditions().getFirst();
        assertThat(failed.getReason()).isEqualTo("PodFailurePolicy");
        assertThat(failed.getMessage())
                .isEqualTo("Container main for pod ns/a failed with exit code 42 matching FailJob rule at index 0");

        assertThat(plan(job, exited("a", 1, 3)).status().getFailedIndexes()).isEqualTo("1");
        assertThat(plan(job, exited("a", 1, 1)).status().getFailedIndexes()).isEmpty();

        Pod disrupted = new PodBuilder(exited("a", 1, 1)).editStatus().addNewCondition().withType("DisruptionTarget")
                .withStatus("True").endCondition().endStatus().build();
        Pod successor = pod("b", "Running").editMetadata().addToAnnotations(JobPodMetadata.INDEX, "1").endMetadata()
                .build();
        JobPlan plan = plan(job, disrupted, successor);
        assertThat(plan.released()).extracting(JobPod::uid).containsExactly("a");
        assertThat(plan.status().getUncountedTerminatedPods().getFailed()).isEmpty();
    }

    @Test
    void anIndexIsTriedUpToItsOwnLimitAndItsPodsPassTheCountOn() {
        Job job = job(2, 2).editSpec().withCompletionMode("Indexed").withBackoffLimit(Integer.MAX_VALUE)
                .withBackoffLimitPerIndex(1).endSpec().build();
        Pod failed = exited("a", 1, 1);
        JobPlan waiting = plan(job, failed);
        assertThat(waiting.podChanges().created()).containsExactly(0);
        assertThat(waiting.again()).isEqualTo(Duration.ofSeconds(10));
        assertThat(waiting.released()).isEmpty();
        assertThat(waiting.status().getUncountedTerminatedPods().getFailed()).isEmpty();

        JobSnapshot later = new JobSnapshot(job, List.of(failed), JobMemory.NONE, NOW.plusSeconds(11));
        assertThat(JobPlan.of(later).podChanges().created()).containsExactly(0, 1);
        Pod successor = new PodBuilder(JobPods.create(later, 1)).editMetadata().withUid("b").withName("b")
                .endMetadata().withNewStatus().withPhase("Failed").endStatus().build();
        assertThat(JobPodMetadata.failuresBefore(successor)).isEqualTo(1);
        JobPlan given = plan(job, failed, successor);
        assertThat(given.status().getFailedIndexes()).isEqualTo("1");
        assertThat(given.status().getUncountedTerminatedPods().getFailed()).containsExactlyInAnyOrder("a", "b");

        Job strict = new JobBuilder(job).editSpec().withMaxFailedIndexes(0).endSpec().build();
        assertThat(plan(strict, failed, successor).status().getConditions()).extracting(JobCondition::getReason)
                .containsExactly("MaxFailedIndexesExceeded");
    }

    @Test
    void aJobMaySucceedBeforeAllItsIndexesHave() {
        Job job = job(4, 4).editSpec().withCompletionMode("Indexed").withNewSuccessPolicy().addNewRule()
                .withSucceededIndexes("0,2-3").withSucceededCount(2).endRule().endSuccessPolicy().endSpec().build();
        Pod other = indexed(pod("a", "Succeeded"), 1);
        Pod leader = indexed(pod("b", "Succeeded"), 0);
        Pod third = indexed(pod("c", "Succeeded"), 3);
        Pod running = indexed(pod("d", "Running"), 2);
        assertThat(plan(job, other, leader, running).status().getConditions()).isEmpty();
        JobPlan met = plan(job, other, leader, third, running);
        assertThat(met.status().getConditions()).extracting(JobCondition::getReason, JobCondition::getMessage)
                .containsExactly(tuple("SuccessPolicy", "Matched rules at index 0"));
        JobPlan dismissal = plan(with(job, met.status()), other, leader, third, running);
        assertThat(dismissal.podChanges().dismissed()).hasSize(1);
        assertThat(dismissal.released()).hasSize(4);
        assertThat(dismissal.status().getFailed()).isNull();
        assertThat(dismissal.status().getCompletedIndexes()).isEqualTo("0,1,3");
    }

    @Test
    void anIndexedJobShrinksAndGrowsWithItsSpec() {
        Job job = job(2, 2).editSpec().withCompletionMode("Indexed").endSpec().withNewStatus()
                .withCompletedIndexes("1-3").withSucceeded(3).endStatus().build();
        JobPlan plan = plan(job, indexed(pod("a", "Running"), 0), indexed(pod("b", "Running"), 4));
        assertThat(plan.podChanges().surplus()).extracting(JobPod::uid).containsExactly("b");
        assertThat(plan.status().getCompletedIndexes()).isEqualTo("1");
        assertThat(plan.status().getSucceeded()).isEqualTo(1);
    }

    @Test
    void keepsRunningOverPendingPodOfSameIndex() {
        Job job = job(2, 2).editSpec().withCompletionMode("Indexed").endSpec().build();
        JobPlan plan = plan(job, indexed(pod("a", "Pending"), 0), indexed(pod("b", "Running"), 0));
        assertThat(plan.podChanges().surplus()).extracting(JobPod::uid).containsExactly("a");
        assertThat(plan.podChanges().created()).isEmpty();
    }

    @Test
    void podsOfAnIndexKnowTheirNumber() {
        Job job = job(3, 3).editSpec().withCompletionMode("Indexed").editTemplate().editSpec().addNewContainer()
                .withName("other").addNewEnv().withName("JOB_COMPLETION_INDEX").withValue("mine").endEnv()
                .endContainer().endSpec().endTemplate().endSpec().build();
        Pod pod = JobPods.create(new JobSnapshot(job, List.of(), JobMemory.NONE, NOW), 2);
        assertThat(pod.getMetadata().getGenerateName()).isEqualTo("j-2-");
        assertThat(pod.getMetadata().getFinalizers()).containsExactly("batch.kubernetes.io/job-tracking");
        assertThat(pod.getMetadata().getLabels()).containsEntry("batch.kubernetes.io/job-completion-index", "2");
        assertThat(pod.getMetadata().getAnnotations()).containsOnlyKeys("batch.kubernetes.io/job-completion-index");
        assertThat(pod.getSpec().getHostname()).isEqualTo("j-2");
        assertThat(pod.getSpec().getContainers()).flatExtracting(Container::getEnv).extracting(EnvVar::getValue)
                .containsExactly(null, "mine");
        assertThat(JobPods.prefix("a".repeat(63), 12)).hasSize(58).endsWith("a-12-");
    }

    @Test
    void aPodThatLostItsFinalizerButWasNotDeletedIsDeletedAfterAll() {
        Pod half = untracked(pod("a", "Running").build());
        assertThat(plan(job(2, 2).build(), half, pod("b", "Running").build()).podChanges().surplus())
                .extracting(JobPod::uid).containsExactly("a");
    }

    @Test
    void theBooksHoldFiveHundredPodsAtTheMost() {
        Pod[] pods = new Pod[600];
        for (int i = 0; i < pods.length; i++) {
            pods[i] = pod("p" + i, "Succeeded").build();
        }
        Job job = job(600, 600).build();
        JobPlan first = plan(job, pods);
        assertThat(first.status().getUncountedTerminatedPods().getSucceeded()).hasSize(500);
        JobPlan second = plan(with(job, first.status()), pods);
        assertThat(second.released()).hasSize(500);
        assertThat(second.status().getSucceeded()).isEqualTo(500);
        assertThat(second.status().getUncountedTerminatedPods().getSucceeded()).hasSize(100);
    }

    private static Duration pauseLeft(FailureStreak streak) {
        return new JobSnapshot(job(1, 1).build(), List.of(), JobMemory.NONE, NOW).pauseLeft(streak);
    }

    private static JobPlan plan(Job job, Pod... pods) {
        return JobPlan.of(new JobSnapshot(job, List.of(pods), JobMemory.NONE, NOW));
    }

    private static JobBuilder job(int completions, int parallelism) {
        return new JobBuilder().withNewMetadata().withName("j").withNamespace("ns").withUid("job").endMetadata()
                .withNewSpec().withCompletions(completions).withParallelism(parallelism).withBackoffLimit(6)
                .withNewTemplate().withNewSpec().withRestartPolicy("Never").addNewContainer().withName("main")
                .endContainer().endSpec().endTemplate().endSpec();
    }

    private static Job with(Job job, JobStatus status) {
        return new JobBuilder(job).withStatus(status).build();
    }

    private static PodBuilder pod(String name, String phase) {
        return new PodBuilder().withNewMetadata().withName(name).withNamespace("ns").withUid(name)
                .withFinalizers(JobPodMetadata.TRACKING).withCreationTimestamp("2026-01-01T11:00:00Z").endMetadata()
                .withNewSpec().withNodeName("n").endSpec().withNewStatus().withPhase(phase).endStatus();
    }

    private static PodBuilder ended(String name, String phase, Instant at) {
        return pod(name, phase).editStatus().addNewContainerStatus().withName("main").withNewState().withNewTerminated()
                .withExitCode(phase.equals("Failed") ? 1 : 0).withFinishedAt(at.toString()).endTerminated().endState()
                .endContainerStatus().endStatus();
    }

    private static Pod indexed(PodBuilder pod, int index) {
        return pod.editMetadata().addToAnnotations(JobPodMetadata.INDEX, String.valueOf(index)).endMetadata().build();
    }

    private static Pod exited(String name, int index, int code) {
        Pod pod = ended(name, "Failed", NOW).editStatus().editFirstContainerStatus().editState().editTerminated()
                .withExitCode(code).endTerminated().endState().endContainerStatus().endStatus().build();
        return indexed(new PodBuilder(pod), index);
    }

    private static Pod untracked(Pod pod) {
        return new PodBuilder(pod).editMetadata().withFinalizers(List.of()).endMetadata().build();
    }

    private static List<String> types(JobStatus status) {
        return status.getConditions().stream().map(JobCondition::getType).toList();
    }
}

package dev.highlander.workloads.base.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.host.HostProgram;
import dev.highlander.host.StartFailure;
import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RecordedRun;
import dev.highlander.resources.custom.RunHistory;
import dev.highlander.resources.custom.RunResult;
import dev.highlander.workloads.cron.rules.Run;
import dev.highlander.workloads.pipeline.cache.PodDeletions;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobBuilder;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The outcomes that depend on times. The Job starts at second 10, and its deadline is at second 40. */
class OutcomesTest {
    private static final Job JOB = new JobBuilder().withNewMetadata().withName("job").endMetadata().withNewSpec()
            .withActiveDeadlineSeconds(30L).endSpec()
            .withNewStatus().withStartTime(at(10)).endStatus().build();

    @ParameterizedTest
    @CsvSource(textBlock = """
            # started, exit code, exited, deleted, result
            10, 0, 14, 50, Succeeded
            10, 3, 14, 50, Failed
            10, 0, 40, 40, TimedOut
            10, 0, 20, 20, Interrupted
            # The node's clock is eight seconds behind.
            2,  0, 32, 40, TimedOut
            2,  0, 6,  40, Succeeded
            """)
    void anExitCountsOnlyIfItCameBeforeTheDeletion(int started, int code, int exited, int deleted, RunResult result) {
        Pod pod = exited("a", started, code, exited).editMetadata().withDeletionTimestamp(at(deleted + 30))
                .withDeletionGracePeriodSeconds(30L).endMetadata().build();

        assertThat(Attempts.of(pod, Optional.of(JOB))).map(Attempt::result).containsExactly(result);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            Usage of EmptyDir volume "tmp" exceeds the limit "1Mi".                         | Failed
            Pod ephemeral local storage usage exceeds the total limit of containers 10Mi.   | Failed
            Container main exceeded its local ephemeral storage limit "10Mi".               | Failed
            The node was low on resource: ephemeral-storage. Container main was using 30Mi. | Interrupted
            """)
    void anEvictionForThePodsOwnLimitIsAFailureWithOrWithoutDisruptionTarget(String message, RunResult result) {
        Pod plain = exited("a", 10, 137, 20).editStatus().withReason("Evicted").withMessage(message).endStatus()
                .build();
        Pod marked = new PodBuilder(plain).editStatus().addNewCondition().withType("DisruptionTarget")
                .withStatus("True")
                .withReason("TerminationByKubelet").endCondition().endStatus().build();

        for (Pod pod : List.of(plain, marked)) {
            assertThat(Attempts.current(pod)).map(Attempt::result).contains(result);
            assertThat(new PodFacts(pod).interrupted()).isEqualTo(result == RunResult.Interrupted);
        }
    }

    @Test
    void aContainerThatRestartsInPlaceAfterAShutdownWasInterrupted() {
        Pod pod = exited("a", 10, 143, 20).build();
        ContainerStatus main = pod.getStatus().getContainerStatuses().getFirst();
        main.getState().getTerminated().setReason("NodeShutdown");
        main.setLastState(main.getState());
        main.setState(new ContainerStateBuilder().withNewRunning(at(30)).build());
        main.setRestartCount(1);
        pod.getStatus().setPhase("Running");

        assertThat(Attempts.of(pod, Optional.empty())).map(Attempt::result).containsExactly(RunResult.Interrupted,
                RunResult.Running);
    }

    @Test
    void aKubeletsLateRemovalDoesNotTurnAStoppedProcessIntoACompletedOne() {
        Pod pod = exited("a", 10, 0, 21).editMetadata().withOwnerReferences(List.of()).withDeletionTimestamp(at(26))
                .withDeletionGracePeriodSeconds(0L).endMetadata().build();

        assertThat(Attempts.current(pod)).map(Attempt::result).contains(RunResult.Interrupted);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # owner, restart policy, exit code, exited, result; deleted at second 20, and removed at 26
            ReplicaSet, Always, 0,   21, Interrupted
            ReplicaSet, Always, 143, 21, Interrupted
            ReplicaSet, Always, 3,   15, Failed
            Job,        Never,  0,   21, Interrupted
            Job,        Never,  0,   15, Succeeded
            """)
    void anExitIsJudgedByTheEarliestDeletionSeen(String owner, String policy, int code, int exited, RunResult result) {
        PodBuilder pod = exited("a", 10, code, exited).editSpec().withRestartPolicy(policy).endSpec().editMetadata()
                .addNewOwnerReference().withKind(owner).endOwnerReference().endMetadata();
        PodDeletions deletions = new PodDeletions();
        deletions.observe(pod.editMetadata().withDeletionTimestamp(at(50)).withDeletionGracePeriodSeconds(30L)
                .endMetadata().build());

        Pod last = deletions.observe(pod.editMetadata().withDeletionTimestamp(at(26)).withDeletionGracePeriodSeconds(0L)
                .endMetadata().build());

        assertThat(Attempts.current(last)).map(Attempt::result).contains(result);
    }

    @Test
    void aRunThatEndedInTimeHasSucceededWhateverKubernetesSays() {
        Job late = new JobBuilder(JOB).editSpec().withNewTemplate().withNewSpec().endSpec().endTemplate().endSpec()
                .editStatus().addNewCondition().withType("Failed").withStatus("True")
                .withReason("DeadlineExceeded").withLastTransitionTime(at(90)).endCondition().endStatus().build();

        assertThat(new Run(late).recorded().result()).isEqualTo(RunResult.TimedOut);
        assertThat(
                new Run(JobAttempts.with(late, Attempts.of(exited("a", 10, 0, 14).build(), Optional.of(late)).stream()))
                        .recorded())
                .extracting(RecordedRun::result, RecordedRun::finishedAt).containsExactly(RunResult.Succeeded, at(14));
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # event, its count, first, last, exit code at second 100, cause
            Liveness probe failed,  3, 70,  90,  0,   Probe
            Liveness probe failed,  5, 20,  100, 1,   Probe
            Startup probe failed,   3, 50,  70,  143, Probe
            Liveness probe failed,  2, 80,  90,  143, Probe
            Liveness probe failed,  2, 90,  100, 0,   None
            Liveness probe failed,  3, 20,  90,  0,   None
            Readiness probe failed, 3, 80,  100, 143, Signal
            Startup probe failed,   1, 100, 100, 137, Signal
            Startup probe errored,  3, 80,  100, 137, Signal
            Liveness probe errored, 3, 80,  100, 0,   None
            """)
    void aProbeIsTheCauseOnlyIfItCanHaveKilledTheProgram(String message, int count, int first, int last, int code,
            Attempt.Cause cause) {
        Event event = new EventBuilder().withNewInvolvedObject().endInvolvedObject().withReason("Unhealthy")
                .withMessage(message).withCount(count)
                .withFirstTimestamp(at(first)).withLastTimestamp(at(last)).build();

        assertThat(Attempts.current(new PodEvents(exited("a", 10, code, 100).build(), List.of(event)).explained()))
                .map(Attempt::cause).contains(cause);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            # the event's time, restarts, result of an exit with 0 from second 10 to 100
            10,  0, Failed
            99,  0, Failed
            11,  1, Failed
            10,  1, Succeeded
            101, 0, Succeeded
            """)
    void aKubeletsFailedHookFailsTheAttemptInWhichItRan(int time, int restarts, RunResult result) {
        Event event = new EventBuilder().withNewInvolvedObject().endInvolvedObject().withReason("FailedPostStartHook")
                .withFirstTimestamp(at(time)).withLastTimestamp(at(time)).build();
        Pod pod = exited("a", 10, 0, 100).editStatus().editFirstContainerStatus().withRestartCount(restarts)
                .endContainerStatus().endStatus().build();

        assertThat(Attempts.current(new PodEvents(pod, List.of(event)).explained())).map(Attempt::result)
                .contains(result);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PostStartHook failed: no table", HostProgram.WENT_TO_BACKGROUND})
    void anExitWithZeroHasFailedIfItsNodeSaysWhy(String message) {
        Pod pod = exited("a", 10, 0, 12).build();
        new PodFacts(pod).exit().orElseThrow().setMessage(message);

        assertThat(Attempts.current(pod)).map(Attempt::result).contains(RunResult.Failed);
        assertThat(new PodFacts(pod).lastError()).endsWith(message);
        assertThat(Attempts.terminationMessage(pod, Attempts.current(pod).orElseThrow())).isEmpty();
    }

    @Test
    void anUnexpectedErrorAtAStartIsAFailureWhateverHasExited() {
        Pod pod = exited("a", 10, 0, 12).editStatus().withPhase("Failed").withReason(StartFailure.UNEXPECTED)
                .endStatus().build();

        assertThat(Attempts.current(pod)).map(Attempt::cause).contains(Attempt.Cause.StartFailed);
    }

    @Test
    void theTimeThatAStandbyHasWaitedDoesNotResetTheCountOfFailures() {
        List<Pod> pods = List.of(exited("standby", 10, 1, 3602).build(), exited("holder", 10, 1, 3600).build());

        RunHistory.Failures failures = FailureCount.update(RunHistory.Failures.EMPTY, pods, "",
                Instant.parse(at(3603)));

        assertThat(failures.count()).isEqualTo(2);
        assertThat(FailureCount.update(failures, pods, "", Instant.parse(at(9000)))).isEqualTo(failures);
    }

    @Test
    void aSwitchoverIsNoFailure() {
        Pod pod = exited("a", 10, 143, 20).build();
        new PodFacts(pod).exit().orElseThrow().setMessage(
                "Liveness probe failed: the program hands over to another pod; this container is restarted as a standby");

        assertThat(Attempts.current(pod)).map(Attempt::result).contains(RunResult.Interrupted);
    }

    @ParameterizedTest
    @CsvSource({"Error,main exited with code 3,a text", "OOMKilled,main exited with code 3 (OOMKilled),a text",
        "StartError,main exited with code 3 (StartError): a text,''"})
    void aTerminationMessageIsOutputUnlessTheProgramHasNotStarted(String reason, String cause, String output) {
        Pod pod = exited("a", 10, 3, 20).build();
        new PodFacts(pod).exit().orElseThrow().setReason(reason);
        new PodFacts(pod).exit().orElseThrow().setMessage("a text");
        Attempt attempt = Attempts.current(pod).orElseThrow();

        assertThat(attempt.message()).isEqualTo(cause);
        assertThat(Attempts.terminationMessage(pod, attempt)).isEqualTo(output);
    }

    private static PodBuilder exited(String name, int started, int code, int exited) {
        return new PodBuilder().withNewMetadata().withName(name).withUid(name).withCreationTimestamp(at(10))
                .endMetadata()
                .withNewSpec().withRestartPolicy("Never").addNewContainer().withName("main").withNewLivenessProbe()
                .endLivenessProbe().withNewStartupProbe().endStartupProbe().endContainer().endSpec()
                .withNewStatus().withStartTime(at(started)).addNewContainerStatus().withName("main").withNewState()
                .withNewTerminated().withExitCode(code)
                .withStartedAt(at(started)).withFinishedAt(at(exited)).endTerminated().endState().endContainerStatus()
                .endStatus();
    }

    private static String at(int second) {
        return Instant.parse("2027-03-01T12:00:00Z").plusSeconds(second).toString();
    }
}

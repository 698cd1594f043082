package dev.highlander.workloads.base.runs;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.custom.Attempt;
import dev.highlander.resources.custom.RunResult;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.ContainerStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The attempts of a pod with two init containers. A node restarts at once after a first failure, so the controller may see any one status alone. */
class InitAttemptsTest {
    private static final ContainerState NONE = new ContainerState();
    private static final ContainerState INITIALIZING = waiting("PodInitializing");
    private static final ContainerState RUNNING = new ContainerStateBuilder().withNewRunning("2027-03-01T12:00:09Z")
            .build();
    private static final ContainerState FAILED = exited(3, "no database");
    private static final ContainerState DONE = exited(0, "");
    private static final ContainerStatus RECOVERED = status(1, DONE, FAILED);

    /** Each status from the retry of the first init container to the end of the main container's first start. */
    static List<Pod> statusesAfterAFailure() {
        return List.of(pod(status(1, RUNNING, FAILED), status(INITIALIZING), status(INITIALIZING)),
                pod(RECOVERED, status(INITIALIZING), status(INITIALIZING)),
                pod(RECOVERED, status(RUNNING), status(INITIALIZING)),
                pod(RECOVERED, status(DONE), status(INITIALIZING)),
                pod(RECOVERED, status(DONE), status(RUNNING)),
                pod(RECOVERED, status(DONE), status(exited(7, ""))));
    }

    @ParameterizedTest(name = "status {index}")
    @MethodSource("statusesAfterAFailure")
    void everyLaterStatusShowsTheSameFailure(Pod later) {
        Attempt failure = Attempts.current(pod(status(FAILED), status(INITIALIZING), status(INITIALIZING)))
                .orElseThrow();

        assertThat(failure.cause()).isEqualTo(Attempt.Cause.InitContainer);
        assertThat(attempts(later)).startsWith(failure).map(Attempt::id).doesNotHaveDuplicates();
        assertThat(Attempts.terminationMessage(later, failure)).isEqualTo("no database");
        assertThat(Attempts.hasPreviousLog(later, failure)).isTrue();
    }

    @Test
    void aContainerThatWaitsForItsRestartStillHasTheLogOfItsFailure() {
        Pod pod = pod(RECOVERED, status(0, waiting("CrashLoopBackOff"), FAILED), status(INITIALIZING));

        assertThat(attempts(pod)).map(attempt -> attempt.id() + " " + attempt.container())
                .containsExactly("uid/1 second");
        assertThat(Attempts.hasPreviousLog(pod, attempts(pod).getFirst())).isFalse();
    }

    @Test
    void aFailureThatIsOverIsNotThePodsError() {
        Pod pod = pod(RECOVERED, status(DONE), status(waiting("ImagePullBackOff")));

        assertThat(Attempts.lastEnded(pod)).isEmpty();
        assertThat(new PodFacts(pod).lastError()).isEqualTo("main waits: ImagePullBackOff");
        assertThat(new PodFacts(pod(RECOVERED, status(DONE), status(RUNNING))).lastError()).isEmpty();
    }

    @Test
    void aLaterRestartDoesNotGiveTheFailureAnotherId() {
        assertThat(attempts(pod(RECOVERED, status(DONE), status(1, RUNNING, exited(7, "")))))
                .map(attempt -> attempt.id() + " " + attempt.container()).containsExactly("uid/1 main", "uid/2 main");
        // The kubelet has removed the main container's earlier instance.
        assertThat(attempts(pod(RECOVERED, status(DONE), status(1, RUNNING, NONE)))).map(Attempt::result)
                .containsExactly(RunResult.Running);
        assertThat(attempts(pod(RECOVERED, status(1, DONE, DONE), status(RUNNING)))).map(Attempt::result)
                .containsExactly(RunResult.Running);
    }

    @Test
    void anInitContainerThatRunsAgainAfterARebootHasNotEndedAnAttempt() {
        assertThat(attempts(pod(status(1, RUNNING, DONE), status(DONE), status(INITIALIZING)))).map(Attempt::result)
                .containsExactly(RunResult.Running);
    }

    private static List<Attempt> attempts(Pod pod) {
        return Attempts.of(pod, Optional.empty());
    }

    private static Pod pod(ContainerStatus first, ContainerStatus second, ContainerStatus main) {
        return new PodBuilder().withNewMetadata().withName("pod").withUid("uid").endMetadata()
                .withNewSpec().withRestartPolicy("Always").endSpec()
                .withNewStatus().withInitContainerStatuses(named("first", first), named("second", second))
                .withContainerStatuses(named("main", main)).endStatus().build();
    }

    private static ContainerStatus named(String name, ContainerStatus status) {
        return new ContainerStatusBuilder(status).withName(name).build();
    }

    private static ContainerStatus status(ContainerState state) {
        return status(0, state, NONE);
    }

    private static ContainerStatus status(int restarts, ContainerState state, ContainerState lastState) {
        return new ContainerStatusBuilder().withRestartCount(restarts).withState(state).withLastState(lastState)
                .build();
    }

    private static ContainerState waiting(String reason) {
        return new ContainerStateBuilder().withNewWaiting().withReason(reason).endWaiting().build();
    }

    private static ContainerState exited(int code, String message) {
        return new ContainerStateBuilder().withNewTerminated().withExitCode(code).withMessage(message)
                .withStartedAt("2027-03-01T12:00:01Z").withFinishedAt("2027-03-01T12:00:02Z").endTerminated().build();
    }
}

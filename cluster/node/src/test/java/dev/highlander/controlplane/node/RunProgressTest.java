package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.host.HostProgram;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

class RunProgressTest {
    private static final Instant START = Instant.parse("2027-03-01T12:00:00Z");
    private static final PodStatus RUNNING = status(
            new ContainerStateBuilder().withNewRunning(START.toString()).build());

    private final Pod run = pod(HostProgram.Mode.EXCLUSIVE_RUN);
    private final PodState work = new PodState();

    @Test
    void thatARunIsRunningIsWrittenAfterOneSecond() {
        assertThat(RunProgress.delay(run, RUNNING, work, START)).hasSeconds(1);
        assertThat(RunProgress.delay(run, RUNNING, work, START.plusMillis(700))).hasMillis(300);
        assertThat(RunProgress.delay(run, RUNNING, work, START.plusSeconds(1))).isZero();
    }

    @Test
    void aClockThatIsSetBackDoesNotExtendTheDelay() {
        Duration _ = RunProgress.delay(run, RUNNING, work, START);
        assertThat(RunProgress.delay(run, RUNNING, work, START.minusSeconds(3600))).hasSeconds(1);
    }

    @Test
    void anExitIsWrittenAtOnceAlthoughTheGuardStillRuns() {
        ContainerState exited = new ContainerStateBuilder().withNewTerminated().withExitCode(0).endTerminated().build();
        assertThat(RunProgress.delay(run, status(exited), work, START)).isZero();
    }

    @Test
    void aFailureToStartIsWrittenAtOnce() {
        ContainerState failing = new ContainerStateBuilder().withNewWaiting("no such user", "StartError").build();
        assertThat(RunProgress.delay(run, status(failing), work, START)).isZero();
    }

    @Test
    void theStatusOfADeletedRunAndOfAWorkerIsWrittenAtOnce() {
        run.getMetadata().setDeletionTimestamp(START.toString());
        assertThat(RunProgress.delay(run, RUNNING, work, START)).isZero();
        assertThat(RunProgress.delay(pod(HostProgram.Mode.PROCESS), RUNNING, work, START)).isZero();
    }

    private static Pod pod(HostProgram.Mode mode) {
        Pod pod = new PodBuilder().withNewMetadata().withName("p").endMetadata().withNewSpec().addNewContainer()
                .withName("main").endContainer().endSpec().build();
        new HostProgram(mode, "", "").applyTo(pod.getSpec(), pod.getSpec().getContainers().getFirst());
        return pod;
    }

    private static PodStatus status(ContainerState main) {
        return new PodStatusBuilder().withPhase("Running").addNewContainerStatus().withName("main").withState(main)
                .endContainerStatus().build();
    }
}

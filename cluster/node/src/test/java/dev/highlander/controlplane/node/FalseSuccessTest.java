package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.node.runtime.ObservedPod;
import dev.highlander.host.StartFailure;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** What a node must report so that no failure looks like a success, with real processes. */
@Tag("integration")
@Timeout(120)
class FalseSuccessTest {
    private final NodeFixture world;
    private final Path directory;

    FalseSuccessTest(@TempDir Path directory) throws Exception {
        this.directory = directory;
        this.world = NodeFixture.withProcesses(directory);
    }

    @AfterEach
    void close() throws Exception {
        world.close();
    }

    @Test
    void anExitAfterAFailedHookNamesItAlsoUnderTheNextAgent() throws Exception {
        world.create(withHook("trap ': >stopping; until [ -e go ]; do sleep 0.05; done; exit 0' TERM; : >started;"
                + " while :; do sleep 0.05; done", "until [ -e started ]; do sleep 0.05; done; echo no table; exit 1"));
        await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(directory.resolve("stopping")));
        world.leave();
        Files.createFile(directory.resolve("go"));
        world.comeBack();

        assertThat(exitMessage(world.awaitPhase("job", "Succeeded"))).startsWith(StartFailure.HOOK + ": no table");
    }

    @Test
    void aProgramThatEndsBeforeItsHookKeepsItsOutcome() {
        world.create(withHook("until [ -e hooked ]; do sleep 0.05; done", ": >hooked; exec sleep 300"));

        assertThat(exitMessage(world.awaitPhase("job", "Succeeded"))).isNull();
        assertThat(world.client.v1().events().inNamespace("default").list().getItems())
                .noneMatch(event -> event.getReason().equals("FailedPostStartHook"));
    }

    @Test
    void anUnexpectedErrorFailsThePodUnlessItAlwaysRestarts() {
        world.create(withInvalidPath("job", "Never"));
        world.create(withInvalidPath("worker", "Always"));

        assertThat(world.awaitPhase("job", "Failed").getStatus().getReason()).isEqualTo(StartFailure.UNEXPECTED);
        Pod retried = world.awaitPod("worker", pod -> NodeFixture.waits(pod, "CreateContainerError"));
        assertThat(NodeFixture.main(retried).getState().getWaiting().getMessage()).contains("InvalidPathException");
    }

    @Test
    void theEndOfAProgramThatDiedWithItsAgentIsStoredWhenTheWaitReturns() throws Exception {
        world.create(NodeFixture.pod("job", "exec sleep 300").editSpec().withRestartPolicy("Never").endSpec());
        ProcessHandle program = ProcessHandle.of(NodeFixture.pid(world.awaitReady("job"))).orElseThrow();
        world.agent().prepareDrain(); // it reports nothing from here on
        program.destroyForcibly();
        await().atMost(Duration.ofMinutes(1))
                .until(() -> world.runtime().list().stream().noneMatch(ObservedPod::lives));
        boolean returnedWhileStale = world.agent().awaitReportedEnds(Duration.ofMillis(100), () -> false);
        world.leave();
        world.comeBack();

        assertThat(returnedWhileStale).isFalse();
        assertThat(world.agent().awaitReportedEnds(Duration.ofMinutes(1), () -> false)).isTrue();

        assertThat(world.client.pods().inNamespace("default").withName("job").require().getStatus().getPhase())
                .isEqualTo("Failed");
    }

    private static PodBuilder withInvalidPath(String name, String restartPolicy) {
        return NodeFixture.pod(name, "true").editSpec().withRestartPolicy(restartPolicy).editFirstContainer()
                .withCommand("/no\0path").withTerminationMessagePath("/no\0path").endContainer().endSpec();
    }

    private PodBuilder withHook(String program, String hook) {
        return NodeFixture.pod("job", program).editSpec().withRestartPolicy("Never")
                .withTerminationGracePeriodSeconds(60L).editFirstContainer().withWorkingDir(directory.toString())
                .withNewLifecycle().withNewPostStart().withNewExec().withCommand("sh", "-c", hook).endExec()
                .endPostStart().endLifecycle().endContainer().endSpec();
    }

    private static String exitMessage(Pod pod) {
        return NodeFixture.main(pod).getState().getTerminated().getMessage();
    }
}

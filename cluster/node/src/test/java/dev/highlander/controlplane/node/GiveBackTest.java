package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.node.runtime.PodUid;
import dev.highlander.host.PodNotice;
import dev.highlander.host.StartClaim;
import dev.highlander.host.StartProblem;
import dev.highlander.io.FileTree;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** When a node removes its claim of a pod. The test plays the leader. */
@Timeout(120)
@Tag("integration")
class GiveBackTest {
    private final NodeFixture world;
    private final Path starts;
    private final Path obstacle;

    GiveBackTest(@TempDir Path directory) throws Exception {
        world = NodeFixture.withProcesses(directory);
        starts = directory.resolve("starts");
        obstacle = directory.resolve("node/epochs/.new");
    }

    @AfterEach
    void close() throws Exception {
        world.close();
    }

    @Test
    void aPodThatWasGivenBackStartsNeitherAfterTheRepairNorUnderTheNextAgent() throws Exception {
        failFirstStart();
        askBack();
        world.awaitPod("job", StartClaim::isGivenBack);

        Files.delete(obstacle);
        world.leave();
        world.comeBack();
        runAnotherPod();

        assertThat(world.get("job")).matches(StartClaim::isGivenBack);
        assertThat(starts).doesNotExist();
    }

    @Test
    void theClaimOfAnEarlierProcessStaysAlthoughThePodHasNoFiles() throws Exception {
        failFirstStart();
        world.leave();
        askBack();
        world.comeBack();
        runAnotherPod();
        askBack();
        runAnotherPod();

        assertThat(world.get("job")).matches(StartClaim::isMade);
    }

    @Test
    void theClaimOfAProgramThatHasRunStaysWhenItsVolumesBreak() throws Exception {
        create();
        Pod running = world.awaitReady("job");
        await().until(() -> Files.exists(starts));
        Path volumes = world.runtime().volumes(new PodUid(running.getMetadata().getUid()));
        FileTree.delete(volumes);
        Files.createSymbolicLink(volumes, volumes.resolveSibling("missing"));
        ProcessHandle.of(NodeFixture.pid(running)).orElseThrow().destroyForcibly();
        awaitFault();

        askBack();
        runAnotherPod();

        assertThat(world.get("job")).matches(StartClaim::isMade);
    }

    private void failFirstStart() throws IOException {
        Files.createDirectory(obstacle);
        create();
        awaitFault();
        await().untilAsserted(
                () -> assertThat(StartProblem.of(world.client.nodes().withName(NodeFixture.NODE).require()))
                        .contains(obstacle.toString()));
    }

    private void create() {
        world.create(NodeFixture.pod("job", "echo >>'" + starts + "'; exec sleep 300").editSpec().editFirstContainer()
                .withTerminationMessagePath("/dev/message").endContainer().endSpec()
                .editMetadata()
                .addToAnnotations(StartClaim.FAILOVER, "*").addToAnnotations(EpochFence.ANNOTATION, "1").endMetadata());
    }

    private void awaitFault() {
        world.awaitPod("job", pod -> !PodNotice.START_FAILING.messageOf(pod).isEmpty());
    }

    /** Each call changes the pod, and so has it reconciled. */
    private void askBack() {
        world.client.pods().inNamespace("default").withName("job").patch(PatchContext.of(PatchType.JSON_MERGE),
                "{\"metadata\": {\"annotations\": {\"%s\": \"%s\"}}}".formatted(StartClaim.GIVE_BACK,
                        UUID.randomUUID()));
    }

    /** By its end, the node has handled the earlier events. */
    private void runAnotherPod() {
        String name = "other-" + UUID.randomUUID();
        world.create(NodeFixture.pod(name, "true").editSpec().withRestartPolicy("Never").endSpec());
        world.awaitPhase(name, "Succeeded");
    }
}

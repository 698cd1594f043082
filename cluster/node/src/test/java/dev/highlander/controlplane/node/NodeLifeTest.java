package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.controlplane.node.pressure.Thresholds;
import io.fabric8.kubernetes.api.model.EnvVarBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The node's own actions: static pods, evictions and the shutdown order. */
@Timeout(120)
@Tag("long")
class NodeLifeTest {
    private static final Duration BOUND = Duration.ofSeconds(60);

    @TempDir
    Path directory;

    private Path manifest(String script) throws Exception {
        Path folder = Files.createDirectories(directory.resolve("manifests"));
        Path next = Files.writeString(folder.resolve(".next"), """
                apiVersion: v1
                kind: Pod
                metadata: {name: guard}
                spec:
                  terminationGracePeriodSeconds: 1
                  containers:
                  - {name: main, image: none, command: [sh, -c, "%s"]}
                """.formatted(script));
        Files.move(next, folder.resolve("guard.yaml"), java.nio.file.StandardCopyOption.REPLACE_EXISTING);
        return folder;
    }

    @Test
    void staticPodFollowsItsFileAndSurvivesMirrorDeletion() throws Exception {
        Path folder = manifest("echo first; sleep 1000");
        NodeFixture world = NodeFixture.withProcesses(directory, options -> options.withManifests(folder));
        try {
            String name = "guard-" + NodeFixture.NODE;
            Pod mirror = world.awaitReady(name);
            long pid = NodeFixture.pid(mirror);
            await().atMost(BOUND).until(() -> world.log(name).equals("first\n"));

            world.client.resource(mirror).delete();
            Pod second = world.awaitPod(name, pod -> NodeFixture.ready(pod)
                    && !pod.getMetadata().getUid().equals(mirror.getMetadata().getUid()));
            assertThat(NodeFixture.pid(second)).isEqualTo(pid);

            // A restarted agent adopts it.
            world.leave();
            world.comeBack();
            assertThat(ProcessHandle.of(pid)).isPresent();

            manifest("echo second; sleep 1000");
            world.awaitPod(name, pod -> NodeFixture.ready(pod) && NodeFixture.pid(pod) != pid);
            await().atMost(BOUND).until(() -> world.log(name).equals("second\n"));
            assertThat(ProcessHandle.of(pid)).isEmpty();

            Files.delete(folder.resolve("guard.yaml"));
            world.awaitGone(name);
        } finally {
            world.close();
        }
    }

    @Test
    void aNodeUnderPressureEvictsAndSaysWhy() throws Exception {
        // The threshold is nearly all memory, so the node is under pressure from the first check.
        NodeFixture world = NodeFixture.withProcesses(directory,
                options -> options.evictingAt(Thresholds.parse("memory.available<100%")));
        try {
            world.create(NodeFixture.pod("modest", "sleep 1000").editSpec().editFirstContainer().withNewResources()
                    .addToRequests("memory", new Quantity("1")).endResources().endContainer().endSpec());
            Pod evicted = world.awaitPhase("modest", "Failed");
            assertThat(evicted.getStatus().getReason()).isEqualTo("Evicted");
            assertThat(evicted.getStatus().getMessage()).startsWith("The node was low on resource: memory. Threshold")
                    .contains("Container main was using ", ", request is 1, has larger consumption of memory. ");
            assertThat(evicted.getStatus().getConditions()).anySatisfy(condition -> {
                assertThat(condition.getType()).isEqualTo("DisruptionTarget");
                assertThat(condition.getReason()).isEqualTo("TerminationByKubelet");
            });
            world.awaitEvent("Evicted", "The node was low on resource: memory.");
            await().atMost(BOUND).until(() -> world.client.nodes().withName(NodeFixture.NODE).get().getStatus()
                    .getConditions().stream().anyMatch(condition -> condition.getType().equals("MemoryPressure")
                            && condition.getStatus().equals("True")));

            world.create(NodeFixture.pod("careless", "sleep 1000"));
            assertThat(world.awaitPhase("careless", "Failed").getStatus().getMessage())
                    .isEqualTo("The node had condition: [MemoryPressure]. ");
        } finally {
            world.close();
        }
    }

    @Test
    void criticalPodsEndLast() throws Exception {
        NodeFixture world = NodeFixture.withProcesses(directory);
        try {
            Path order = directory.resolve("order");
            String script = "trap 'sleep 0.3; echo $NAME >> " + order + "; exit 0' TERM; while :; do sleep 0.05; done";
            for (String name : new String[]{"critical", "ordinary"}) {
                var pod = NodeFixture.pod(name, script).editSpec().editFirstContainer()
                        .addToEnv(new EnvVarBuilder().withName("NAME").withValue(name).build()).endContainer();
                if (name.equals("critical")) {
                    pod.withPriorityClassName("system-cluster-critical");
                }
                world.create(pod.endSpec());
            }
            world.awaitReady("critical");
            world.awaitReady("ordinary");

            world.drain();

            assertThat(order).hasContent("ordinary\ncritical");
            assertThat(world.client.nodes().withName(NodeFixture.NODE).get().getStatus().getConditions())
                    .anySatisfy(condition -> {
                        assertThat(condition.getType()).isEqualTo("Ready");
                        assertThat(condition.getMessage()).isEqualTo("node is shutting down");
                    });
            world.comeBack();
        } finally {
            world.close();
        }
    }
}

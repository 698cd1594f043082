package dev.highlander.server.up;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.host.HostProgram;
import dev.highlander.server.up.RunningWorld.Printed;
import dev.highlander.testsupport.Ports;
import io.fabric8.kubernetes.client.dsl.PodResource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Programs that do not work are not reported as healthy or done. */
@Tag("integration")
@Timeout(300)
class FalseHealthTest {
    private final Path folder;
    private final Path starts;

    FalseHealthTest(@TempDir Path folder) throws IOException {
        this.folder = folder;
        this.starts = Files.createFile(folder.resolve("starts"));
    }

    @Test
    void aProcessWhoseDaemonWasKilledHasFailedAndIsNotStartedAgain() throws Exception {
        try (RunningWorld world = RunningWorld.start(folder, """
                workloads:
                  processes: [{name: web, restartPolicy: OnFailure, command: [sh, -c, 'echo >>%s; setsid sleep 900 &']}]
                """.formatted(starts))) {
            await().atMost(ChildUp.TIMEOUT).until(() -> world.cli("workloads").out().contains("Failed"));

            assertThat(world.cli("resume", "web", "--wait")).returns(1, Printed::code).extracting(Printed::err)
                    .asString().contains("keep the program in the foreground");
            assertThat(world.cli("describe", "web").out()).contains("WentToBackground");
            assertThat(Files.readAllLines(starts)).hasSize(1);
        }
    }

    @Test
    void theLiveLogOfAWorkerOnALostServerIsRefusedWithTheCause() throws Exception {
        try (RunningWorld world = RunningWorld.start(folder,
                "workloads: {processes: [{name: far, server: lost, command: [sleep, '900']}]}")) {
            world.kubectl().resource("""
                    apiVersion: v1
                    kind: Node
                    metadata: {name: lost, labels: {kubernetes.io/hostname: lost, %s: 'true'}}
                    status:
                      addresses: [{type: InternalIP, address: 127.0.0.1}]
                      daemonEndpoints: {kubeletEndpoint: {Port: %s}}
                      allocatable: {cpu: '1', memory: 1Gi, pods: '10'}
                      conditions: [{type: Ready, status: 'True'}]
                    """.formatted(HostProgram.NODE_LABEL, Ports.next())).create();
            PodResource pod = world.kubectl().pods().inNamespace("default").withName("far-pod");
            await().until(() -> pod.get() != null && pod.get().getSpec().getNodeName() != null);
            pod.subresource("status").patch(PatchContext.of(PatchType.JSON_MERGE),
                    """
                            {"status": {"phase": "Running", "containerStatuses": [{"name": "main", "state": {"running": {}}}]}}""");

            await().untilAsserted(() -> assertThat(world.cli("logs", "far").err())
                    .contains("the machine that has the log does not respond"));
        }
    }

    @Test
    void suspendWaitsForACopyThatWasJustRemoved() throws Exception {
        Path program = Files.writeString(folder.resolve("worker"), """
                trap 'while [ $HIGHLANDER_COPY = 2 ] && [ -e %1$s ]; do sleep 0.05; done; exit' TERM
                echo >>%1$s
                while :; do sleep 1 & wait; done
                """.formatted(starts));
        String config = "workloads: {processes: [{name: worker, copies: %d, terminationGracePeriod: 10m, command: [sh, "
                + program + "]}]}";
        try (RunningWorld world = RunningWorld.start(folder, config.formatted(2))) {
            try {
                await().atMost(ChildUp.TIMEOUT).until(() -> Files.readAllLines(starts).size() == 2);
                Files.writeString(folder.resolve("config.yaml"), config.formatted(1));
                await().atMost(ChildUp.TIMEOUT).until(() -> world.cli("workloads").out().contains("Stopping"));

                assertThat(world.cli("suspend", "worker", "--wait", "--timeout", "2s")).returns(1, Printed::code)
                        .extracting(Printed::err).asString().contains("the removed worker-2");
            } finally {
                Files.delete(starts);
            }
            assertThat(world.cli("suspend", "worker", "--wait").code()).isZero();
        }
    }
}

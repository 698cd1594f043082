package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.highlander.testsupport.Ports;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Fields of a pod that every runtime with real processes honours as a kubelet does. */
@Timeout(120)
abstract class PodFeaturesContract {
    abstract NodeFixture world();

    /** A pod whose script runs on this runtime, once. */
    abstract PodBuilder pod(String name, String script);

    /** Skips the test if the runtime cannot mount volumes on this host. */
    abstract void assumeMounts();

    @Test
    void theTerminationMessageIsTheEndOfTheFile() {
        assumeMounts();
        world().create(pod("short", "printf DONE > /dev/termination-log"));
        world().create(pod("long", "printf '%5000s' end > /tmp/message; exit 1").editSpec().editFirstContainer()
                .withTerminationMessagePath("/tmp/message").withTerminationMessagePolicy("FallbackToLogsOnError")
                .endContainer().endSpec());

        assertThat(terminated("short", "Succeeded").getMessage()).isEqualTo("DONE");
        assertThat(terminated("long", "Failed").getMessage()).hasSize(4096).endsWith(" end");
    }

    @Test
    void theLogIsTheMessageOnlyAfterAFailure() {
        for (int code : new int[]{0, 1}) {
            world().create(pod("exit-" + code, "echo why; exit " + code).editSpec().editFirstContainer()
                    .withTerminationMessagePolicy("FallbackToLogsOnError").endContainer().endSpec());
        }

        assertThat(terminated("exit-0", "Succeeded").getMessage()).isNull();
        assertThat(terminated("exit-1", "Failed").getMessage()).isEqualTo("why\n");
    }

    @Test
    void anEmptyDirInMemoryIsATmpfsThatGoesWithItsPod() throws Exception {
        assumeMounts();
        Pod pod = world().create(pod("memory", "echo x > /tmp/cache/file && grep ' /tmp/cache ' /proc/mounts")
                .editSpec().addNewVolume().withName("cache").withNewEmptyDir().withMedium("Memory").endEmptyDir()
                .endVolume().editFirstContainer().addNewVolumeMount().withName("cache").withMountPath("/tmp/cache")
                .endVolumeMount().endContainer().endSpec());
        world().awaitPhase("memory", "Succeeded");
        assertThat(world().log("memory")).contains(" tmpfs ");
        Path directory = world().directory.resolve("node/pods/" + pod.getMetadata().getUid() + "/volumes/.memory")
                .toRealPath();
        assertThat(directory.resolve("cache/file")).hasContent("x");

        world().client.resource(pod).delete();
        await().until(() -> !Files.exists(directory));
    }

    @Test
    void aSysctlThatAffectsOtherPodsFailsThePod() {
        world().create(pod("unsafe", "true").editSpec().withNewSecurityContext()
                .addNewSysctl("kernel.msgmax", "10000").endSecurityContext().endSpec());

        assertThat(world().awaitPhase("unsafe", "Failed").getStatus().getReason()).isEqualTo("SysctlForbidden");
    }

    @Test
    void aHostPortLeadsToOnePodAlsoAfterARestartOfTheNode() throws Exception {
        Assumptions.assumeTrue(Files.isExecutable(Path.of("/bin/busybox")), "needs busybox");
        int hostPort = Ports.next();
        int port = Ports.next();
        world().create(server("first", hostPort, port));
        String node = world().awaitReady("first").getStatus().getHostIP();
        awaitResponse(node, hostPort, "first\n");

        world().leave();
        world().create(server("second", hostPort, port));
        world().comeBack();
        Pod second = world().awaitPhase("second", "Failed");
        assertThat(second.getStatus().getReason()).isEqualTo("NodePorts");
        assertThat(second.getStatus().getMessage()).contains(hostPort + "/TCP is used by pod default/first");
        awaitResponse("127.0.0.1", hostPort, "first\n");

        world().client.pods().inNamespace("default").withName("first").delete();
        world().awaitGone("first");
        world().create(server("third", hostPort, port));
        awaitResponse(node, hostPort, "third\n");
    }

    private PodBuilder server(String name, int hostPort, int port) {
        return pod(name, "exec /bin/busybox nc -ll -p " + port + " -e /bin/busybox echo " + name).editSpec()
                .withTerminationGracePeriodSeconds(1L).editFirstContainer().addNewPort().withHostPort(hostPort)
                .withContainerPort(port).endPort().endContainer().endSpec();
    }

    private static void awaitResponse(String address, int port, String expected) {
        await().ignoreExceptionsInstanceOf(IOException.class).untilAsserted(() -> {
            try (Socket socket = new Socket(InetAddress.getByName(address), port)) {
                assertThat(new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                        .isEqualTo(expected);
            }
        });
    }

    private ContainerStateTerminated terminated(String name, String phase) {
        return NodeFixture.main(world().awaitPhase(name, phase)).getState().getTerminated();
    }

    @Test
    void volumesFromTheApiAreReadOnlyAndCanHoldOtherMounts() throws Exception {
        assumeMounts();
        world().create(pod("writer",
                "for v in map secret fields all map/deep/scratch; do (echo x > /srv/$v/file) 2>/dev/null && echo $v; done")
                .editSpec()
                .addNewVolume().withName("map").withNewConfigMap().withName("none").withOptional(true).endConfigMap()
                .endVolume()
                .addNewVolume().withName("secret").withNewSecret().withSecretName("none").withOptional(true).endSecret()
                .endVolume()
                .addNewVolume().withName("fields").withNewDownwardAPI().endDownwardAPI().endVolume()
                .addNewVolume().withName("all").withNewProjected().endProjected().endVolume()
                .addNewVolume().withName("scratch").withNewEmptyDir().endEmptyDir().endVolume()
                .editFirstContainer()
                .addNewVolumeMount().withName("map").withMountPath("/srv/map").endVolumeMount()
                .addNewVolumeMount().withName("secret").withMountPath("/srv/secret").endVolumeMount()
                .addNewVolumeMount().withName("fields").withMountPath("/srv/fields").endVolumeMount()
                .addNewVolumeMount().withName("all").withMountPath("/srv/all").endVolumeMount()
                .addNewVolumeMount().withName("scratch").withMountPath("/srv/map/deep/scratch").endVolumeMount()
                .endContainer().endSpec());

        world().awaitPhase("writer", "Succeeded");
        assertThat(world().log("writer")).isEqualTo("map/deep/scratch\n");
    }
}

package dev.highlander.controlplane.node;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.node.runtime.docker.TestEngine;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("long")
class DockerPodFeaturesTest extends PodFeaturesContract {
    private static @Nullable TestEngine engine;

    private final NodeFixture world;

    DockerPodFeaturesTest(@TempDir Path directory) throws Exception {
        world = NodeFixture.withDocker(directory, requireNonNull(engine).socket());
    }

    @BeforeAll
    static void startEngine() throws Exception {
        engine = TestEngine.start();
    }

    @AfterAll
    static void stopEngine() throws Exception {
        if (engine != null) {
            engine.close();
        }
    }

    @AfterEach
    void close() throws Exception {
        world.close();
    }

    @Override
    NodeFixture world() {
        return world;
    }

    @Override
    PodBuilder pod(String name, String script) {
        return NodeFixture.pod(name, script).editSpec().withRestartPolicy("Never").editFirstContainer()
                .withImage(TestEngine.IMAGE).withImagePullPolicy("Never").endContainer().endSpec();
    }

    @Override
    void assumeMounts() {
        // An engine always has them.
    }

    @Test
    void aFailedStartIsAnEvent() {
        world.create(pod("absent", "").editSpec().editFirstContainer().withCommand("/absent").endContainer().endSpec());
        world.awaitEvent("Failed", "/absent");
    }

    @Test
    void sysctlsAreSetForThePod() throws Exception {
        world.create(pod("safe", "cat /proc/sys/kernel/shm_rmid_forced /proc/sys/net/ipv4/tcp_fin_timeout").editSpec()
                .withNewSecurityContext().addNewSysctl("kernel/shm_rmid_forced", "1")
                .addNewSysctl("net.ipv4.tcp_fin_timeout", "17").endSecurityContext().endSpec());

        world.awaitPhase("safe", "Succeeded");
        assertThat(world.log("safe")).isEqualTo("1\n17\n");
    }

    @Test
    void theHostsFileHasThePodsFullName() throws Exception {
        world.create(pod("named", "cat /etc/hosts; hostname").editSpec().withHostname("db").withSubdomain("stores")
                .addNewHostAlias().withIp("10.1.2.3").withHostnames("a", "b").endHostAlias().endSpec());

        Pod pod = world.awaitPhase("named", "Succeeded");
        assertThat(pod.getStatus().getHostIP()).doesNotStartWith("127.");
        assertThat(world.log("named")).startsWith("# Kubernetes-managed hosts file.\n127.0.0.1\tlocalhost\n")
                .endsWith(pod.getStatus().getPodIP() + "\tdb.stores.default.svc.cluster.local\tdb\n\n"
                        + "# Entries added by HostAliases.\n10.1.2.3\ta\tb\ndb\n");
    }

    @Test
    void aContainerRunsAsItsImagesUser() throws Exception {
        world.create(
                pod("hardened", "id -u; id -g; echo $HOME").editSpec().withNewSecurityContext().withRunAsNonRoot(true)
                        .withRunAsGroup(3000L).endSecurityContext().editFirstContainer()
                        .withImage(requireNonNull(engine).imageWithUser("65532:65532")).endContainer().endSpec());

        world.awaitPhase("hardened", "Succeeded");
        assertThat(world.log("hardened")).isEqualTo("65532\n3000\n/\n");
    }

    @Test
    void runAsNonRootRefusesAnImageWithoutAUser() {
        world.create(pod("refused", "true").editSpec().withNewSecurityContext().withRunAsNonRoot(true)
                .endSecurityContext().endSpec());

        world.awaitPod("refused", pod -> pod.getStatus().toString().contains("its image's user is \"0\""));
    }
}

package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.node.runtime.Lack;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class ProcessPodFeaturesTest extends PodFeaturesContract {
    private final NodeFixture world;

    ProcessPodFeaturesTest(@TempDir Path directory) throws Exception {
        world = NodeFixture.withProcesses(directory);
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
        return NodeFixture.pod(name, script).editSpec().withRestartPolicy("Never").endSpec();
    }

    @Override
    void assumeMounts() {
        Assumptions.assumeFalse(world.runtime().lacks().contains(Lack.MOUNTS), "needs private mounts");
    }

    @Test
    void ignoresSysctlAndEmitsEvent() {
        world.create(pod("safe", "true").editSpec().withNewSecurityContext()
                .addNewSysctl("kernel.shm_rmid_forced", "1").endSecurityContext().endSpec());

        assertThat(world.awaitPhase("safe", "Succeeded").getStatus().getReason()).isNull();
        world.awaitEvent("SysctlsIgnored", "--runtime docker");
    }
}

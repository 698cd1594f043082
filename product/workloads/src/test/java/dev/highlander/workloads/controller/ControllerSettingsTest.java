package dev.highlander.workloads.controller;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.config.GuardConfig;
import dev.highlander.resources.config.RegistryConfig;
import dev.highlander.resources.custom.Phase;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A change of the controller's settings runs no completed process again. */
@Timeout(180)
@Tag("integration")
class ControllerSettingsTest {
    @AutoClose
    private final WorkloadCluster cluster = new WorkloadCluster();

    ControllerSettingsTest() throws InterruptedException {}

    @Test
    void aProcessThatCompletesWhileTheSettingsChangeStaysCompletedUntilItIsRestarted() {
        cluster.apply(WorkloadKind.PROCESS, "once", "image: app, command: [migrate], args: [once]");
        cluster.lead();
        cluster.until("it runs", () -> cluster.status("once").phase() == Phase.Running);
        Pod pod = cluster.kubelet.running("once").getFirst();
        cluster.stopLeader();
        cluster.kubelet.exit(pod, 0);

        leadWith(true, "renamed");
        assertThat(cluster.all(Pod.class)).map(it -> it.getMetadata().getUid())
                .containsExactly(pod.getMetadata().getUid());

        cluster.client.resource(pod).delete();
        cluster.until("only the record is left", () -> cluster.all(Pod.class).isEmpty());
        cluster.stopLeader();
        leadWith(false, "renamed-again");
        assertThat(cluster.all(Pod.class)).isEmpty();

        String _ = cluster.leader().orders().restart(new WorkloadKey(WorkloadKind.PROCESS, "default", "once"));
        cluster.until("it runs again", () -> cluster.kubelet.started("once").size() == 2);
    }

    private void leadWith(boolean guardByDefault, String clusterName) {
        cluster.guard = new GuardConfig(guardByDefault, List.of(), List.of(), RegistryConfig.NONE, true);
        cluster.name = clusterName;
        cluster.lead();
        cluster.until("it is completed", () -> cluster.status("once").phase() == Phase.Completed);
        cluster.idle();
    }
}

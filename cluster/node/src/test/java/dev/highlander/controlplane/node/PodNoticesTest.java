package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.controlplane.node.runtime.Lack;
import dev.highlander.host.HostProgram;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirementsBuilder;
import java.nio.file.Path;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;

class PodNoticesTest {
    @Test
    void anUnmountedClaimIsReportedUnlessTheContainerUsesItsVariable() {
        assertThat(noticeFor("date >/data/orders")).contains("writes to /data", "$HIGHLANDER_MOUNT_SHOP_DATA",
                "/volumes/1");
        assertThat(noticeFor("date >$HIGHLANDER_MOUNT_SHOP_DATA/orders")).isEmpty();
    }

    @Test
    void hostProgramIsWarnedOnlyOfIgnoredLimits() {
        Pod pod = NodeFixture.pod("job", "true").editSpec().addToNodeSelector(HostProgram.NODE_LABEL, "true")
                .addNewInitContainer().withName("highlander-guard").withNewResources()
                .addToLimits("memory", new Quantity("128Mi")).endResources().endInitContainer().endSpec().build();
        assertThat(PodNotices.ignoredLimits(pod, Set.of(Lack.LIMITS))).isEmpty();

        pod.getSpec().getContainers().getFirst()
                .setResources(new ResourceRequirementsBuilder().addToLimits("memory", new Quantity("1Gi")).build());
        assertThat(PodNotices.ignoredLimits(pod, Set.of(Lack.LIMITS))).contains("memoryLimit");
        assertThat(PodNotices.ignoredLimits(pod, Set.of())).isEmpty();
    }

    private static String noticeFor(String script) {
        Pod pod = new PodBuilder().withNewSpec().addNewVolume().withName("shop-data")
                .withNewPersistentVolumeClaim("claim", false)
                .endVolume().addNewContainer().withName("main").withCommand("sh", "-c", script).addNewVolumeMount()
                .withName("shop-data").withMountPath("/data").endVolumeMount().endContainer().endSpec().build();
        return PodNotices.unmountedClaim(pod, Map.of("shop-data", Path.of("/volumes/1")));
    }
}

package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

class PodNoticesTest {
    @Test
    void anUnmountedClaimIsReportedUnlessTheContainerUsesItsVariable() {
        assertThat(noticeFor("date >/data/orders")).contains("writes to /data", "$HIGHLANDER_MOUNT_SHOP_DATA",
                "/volumes/1");
        assertThat(noticeFor("date >$HIGHLANDER_MOUNT_SHOP_DATA/orders")).isEmpty();
    }

    private static String noticeFor(String script) {
        Pod pod = new PodBuilder().withNewSpec().addNewVolume().withName("shop-data")
                .withNewPersistentVolumeClaim("claim", false)
                .endVolume().addNewContainer().withName("main").withCommand("sh", "-c", script).addNewVolumeMount()
                .withName("shop-data").withMountPath("/data").endVolumeMount().endContainer().endSpec().build();
        return PodNotices.unmountedClaim(pod, Map.of("shop-data", Path.of("/volumes/1")));
    }
}

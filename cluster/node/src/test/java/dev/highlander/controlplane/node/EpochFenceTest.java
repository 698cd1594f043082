package dev.highlander.controlplane.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.testsupport.Syncs;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EpochFenceTest {
    @Test
    void aRaisedEpochIsSyncedBeforeItsPodIsAdmitted(@TempDir Path folder) throws IOException {
        EpochFence fence = new EpochFence(folder);

        assertThat(Syncs.during(() -> assertThat(fence.admit(pod(2))).isEmpty())).contains(folder);

        assertThat(new EpochFence(folder).admit(pod(1))).get().asString().contains("StaleEpoch");
    }

    private static Pod pod(long epoch) {
        return new PodBuilder().withNewMetadata().withNamespace("default").withName("worker")
                .addToAnnotations(EpochFence.ANNOTATION, Long.toString(epoch)).endMetadata().build();
    }
}

package dev.highlander.workloads.pipeline.cache;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.workloads.base.api.WorkloadMemory;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import org.junit.jupiter.api.Test;

class PendingWritesTest {
    private static final WorkloadKey KEY = new WorkloadKey(WorkloadKind.PROCESS, "default", "one");

    private final Pod old = pod("first", "5");
    private final Pod updated = pod("first", "12");
    private String revision = "10";
    private final PendingWrites pending = new PendingWrites(_ -> PendingWrites.number(revision), new WorkloadMemory());

    @Test
    void aWriteShowsUntilTheCacheHasReachedItsVersion() {
        pending.written(KEY, updated);

        assertThat(overlay("11", old)).containsExactly(updated);
        assertThat(overlay("13")).as("somebody has deleted it since").isEmpty();
    }

    @Test
    void aDeletionHidesTheObjectButNotASuccessorOfTheSameName() {
        pending.deleted(KEY, old);

        assertThat(overlay("11", old)).isEmpty();
        assertThat(overlay("13", pod("second", "13"))).containsExactly(pod("second", "13"));
    }

    @Test
    void anObjectThatWasDeletedBeforeTheCacheHadItStaysHidden() {
        pending.written(KEY, updated);
        pending.deleted(KEY, updated);

        assertThat(overlay("11")).isEmpty();
        assertThat(overlay("12", updated)).isEmpty();
    }

    @Test
    void aRestoreOfEtcdDiscardsAWriteForGood() {
        pending.written(KEY, updated);

        assertThat(overlay("7", old)).containsExactly(old);
        assertThat(overlay("11", old)).containsExactly(old);
    }

    @Test
    void aRestoreOfEtcdDiscardsADeletion() {
        pending.deleted(KEY, old);

        assertThat(overlay("7", old)).containsExactly(old);
    }

    @Test
    void aWriteIsNotLostWhenTheCacheCatchesUpJustAfterItWasRead() {
        pending.written(KEY, updated);

        assertThat(pending.overlay(KEY, Pod.class, () -> {
            revision = "12";
            return List.of(old);
        })).containsExactly(updated);
    }

    @Test
    void aCacheWithOpaqueVersionsIsTrusted() {
        pending.written(KEY, updated);

        assertThat(overlay("opaque", old)).containsExactly(old);
    }

    private List<Pod> overlay(String reached, Pod... cached) {
        revision = reached;
        return pending.overlay(KEY, Pod.class, () -> List.of(cached));
    }

    private static Pod pod(String uid, String version) {
        return new PodBuilder().withNewMetadata().withName("one-pod").withUid(uid).withResourceVersion(version)
                .endMetadata().build();
    }
}

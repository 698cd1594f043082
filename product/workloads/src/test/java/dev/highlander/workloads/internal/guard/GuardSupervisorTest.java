package dev.highlander.workloads.internal.guard;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.guard.lease.LeaseRecord;
import dev.highlander.guard.lease.LeaseRecord.Field;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.time.Instant;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class GuardSupervisorTest {
    private static final LeaseRecord EXPIRED = heldBy(LeaseRecord.fresh(), "old", "node-1")
            .expired(Instant.parse("2026-01-01T01:00:00Z"));

    @Test
    void whileTheLeaseIsFreeAStandbyOnTheLostNodeMayStillTakeOver() {
        assertThat(lost(EXPIRED)).containsExactly("old");
        assertThat(lost(heldBy(EXPIRED, "beside", "node-1"))).containsExactly("old");
    }

    @Test
    void standbysOnTheLostNodeGoWhenAnotherNodeHoldsTheLease() {
        assertThat(lost(heldBy(EXPIRED, "elsewhere", "node-2"))).containsExactly("old", "beside");
    }

    @Test
    void aPodThatHasWonItsLeaseBackStays() {
        assertThat(lost(heldBy(EXPIRED, "old", "node-1"))).isEmpty();
    }

    private static List<String> lost(LeaseRecord record) {
        return Stream.of(pod("old", "node-1"), pod("beside", "node-1"), pod("elsewhere", "node-2"))
                .filter(pod -> GuardSupervisor.isLostByExpiry(pod, record)).map(pod -> pod.getMetadata().getUid())
                .toList();
    }

    private static LeaseRecord heldBy(LeaseRecord record, String pod, String node) {
        return record.with(Field.HOLDER, pod).with(Field.POD_UID, pod).with(Field.NODE, node);
    }

    private static Pod pod(String uid, String node) {
        return new PodBuilder().withNewMetadata().withUid(uid).withCreationTimestamp("2026-01-01T00:00:00Z")
                .endMetadata().withNewSpec().withNodeName(node).endSpec().build();
    }
}

package dev.highlander.sharding.labels;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.sharding.labels.Labelling.ReplicaState;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.coordination.v1.Lease;
import io.fabric8.kubernetes.api.model.coordination.v1.LeaseBuilder;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class LabellingTest {
    private static final LabelNames NAMES = new LabelNames("sites");

    private static Labelling next(String owner, boolean drained, ReplicaState standing, Optional<String> wanted) {
        Map<String, String> labels = new HashMap<>();
        if (!owner.isEmpty()) {
            labels.put(NAMES.shard(), owner);
        }
        if (drained) {
            labels.put(NAMES.drain(), "true");
        }
        ObjectMeta object = new ObjectMetaBuilder().withLabels(labels).withAnnotations(Map.of(NAMES.epoch(), "6"))
                .build();
        return Labelling.next(object, NAMES, wanted, _ -> standing);
    }

    @Test
    void anObjectIsNotReassignedWhileItsReplicaMayBeActive() {
        Optional<String> b = Optional.of("b");
        assertThat(next("", false, ReplicaState.UNKNOWN, b)).isEqualTo(new Labelling.Assign("b", 7));
        assertThat(next("a", false, ReplicaState.ACTING, b)).isEqualTo(new Labelling.Drain("a"));
        assertThat(next("a", true, ReplicaState.ACTING, b)).isEqualTo(new Labelling.NoChange(true));
        assertThat(next("a", false, ReplicaState.UNKNOWN, b)).isEqualTo(new Labelling.NoChange(true));
        assertThat(next("a", false, ReplicaState.ENDED, b)).isEqualTo(new Labelling.Assign("b", 7));
        assertThat(next("b", false, ReplicaState.ACTING, b)).isEqualTo(new Labelling.NoChange(false));
        assertThat(next("a", false, ReplicaState.ENDED, Optional.empty())).isEqualTo(new Labelling.NoChange(false));
        // It may have released the object already, but must acknowledge that itself.
        assertThat(next("b", true, ReplicaState.ACTING, b)).isEqualTo(new Labelling.NoChange(true));
    }

    private static Lease lease(String version, String holder) {
        return new LeaseBuilder().withNewMetadata().withName("a").withUid("u").withResourceVersion(version)
                .endMetadata().withNewSpec().withHolderIdentity(holder).withLeaseDurationSeconds(10).endSpec().build();
    }

    @Test
    void aLeaseLapsesWhenItWasNotRenewedForItsWholeLength() {
        ReplicaLeases presence = new ReplicaLeases();
        long second = Duration.ofSeconds(1).toNanos();
        assertThat(presence.of(lease("1", "a"), 0)).isEqualTo(ReplicaLeases.State.HELD);
        assertThat(presence.of(lease("1", "a"), 10 * second)).isEqualTo(ReplicaLeases.State.HELD);
        assertThat(presence.of(lease("2", "a"), 11 * second)).isEqualTo(ReplicaLeases.State.HELD);
        assertThat(presence.of(lease("2", "a"), 21 * second)).isEqualTo(ReplicaLeases.State.HELD);
        assertThat(presence.of(lease("2", "a"), 22 * second)).isEqualTo(ReplicaLeases.State.LAPSED);
        assertThat(presence.of(lease("3", ""), 22 * second)).isEqualTo(ReplicaLeases.State.ENDED);
    }
}

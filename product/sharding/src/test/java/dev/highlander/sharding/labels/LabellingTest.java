package dev.highlander.sharding.labels;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.sharding.labels.Labelling.Standing;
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

    private static Labelling next(String owner, boolean drained, Standing standing, Optional<String> wanted) {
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
    void anObjectIsTakenFromNobodyWhoMayBeAtWork() {
        Optional<String> b = Optional.of("b");
        assertThat(next("", false, Standing.UNKNOWN, b)).isEqualTo(new Labelling.Give("b", 7));
        assertThat(next("a", false, Standing.ACTING, b)).isEqualTo(new Labelling.Drain("a"));
        assertThat(next("a", true, Standing.ACTING, b)).isEqualTo(new Labelling.Fine(true));
        assertThat(next("a", false, Standing.UNKNOWN, b)).isEqualTo(new Labelling.Fine(true));
        assertThat(next("a", false, Standing.ENDED, b)).isEqualTo(new Labelling.Give("b", 7));
        assertThat(next("b", false, Standing.ACTING, b)).isEqualTo(new Labelling.Fine(false));
        assertThat(next("a", false, Standing.ENDED, Optional.empty())).isEqualTo(new Labelling.Fine(false));
        // It may have released the object already, but must acknowledge that itself.
        assertThat(next("b", true, Standing.ACTING, b)).isEqualTo(new Labelling.Fine(true));
    }

    private static Lease lease(String version, String holder) {
        return new LeaseBuilder().withNewMetadata().withName("a").withUid("u").withResourceVersion(version)
                .endMetadata().withNewSpec().withHolderIdentity(holder).withLeaseDurationSeconds(10).endSpec().build();
    }

    @Test
    void aLeaseLapsesWhenItWasNotRenewedForItsWholeLength() {
        Presence presence = new Presence();
        long second = Duration.ofSeconds(1).toNanos();
        assertThat(presence.of(lease("1", "a"), 0)).isEqualTo(Presence.State.HELD);
        assertThat(presence.of(lease("1", "a"), 10 * second)).isEqualTo(Presence.State.HELD);
        assertThat(presence.of(lease("2", "a"), 11 * second)).isEqualTo(Presence.State.HELD);
        assertThat(presence.of(lease("2", "a"), 21 * second)).isEqualTo(Presence.State.HELD);
        assertThat(presence.of(lease("2", "a"), 22 * second)).isEqualTo(Presence.State.LAPSED);
        assertThat(presence.of(lease("3", ""), 22 * second)).isEqualTo(Presence.State.ENDED);
    }
}

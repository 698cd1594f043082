package dev.highlander.sharding.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceSpec.Leaving;
import dev.highlander.resources.shard.ShardInstanceStatus.PartialRelease;
import dev.highlander.sharding.ring.SlotSet;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class ReleasesTest {
    @Test
    void aFailedHandoverIsRepeatedForTheSameSlotsThoughMoreAreIdleByThen() {
        ShardInstanceSpec spec = new ShardInstanceSpec("a", "keys", 5, "me", null, List.of(),
                List.of(new Leaving("b", 5, "", SlotSet.ALL.ranges())), List.of());
        SlotSet busy = SlotSet.of(IntStream.of(9));
        Releases releases = new Releases();
        assertThatThrownBy(() -> releases.releaseIdle(spec, busy, (_, _) -> {
            throw new KubernetesClientException("timeout");
        })).hasMessage("timeout");
        assertThat(releases.progress(spec, 5))
                .isEqualTo(new Releases.Progress(4, new PartialRelease(5, SlotSet.ALL.ranges())));

        List<SlotSet> handedOver = new ArrayList<>();
        assertThat(releases.releaseIdle(spec, SlotSet.NONE, (slots, _) -> handedOver.add(slots))).isTrue();
        assertThat(handedOver).containsExactly(SlotSet.ALL.minus(busy), busy);
        assertThat(releases.progress(spec, 5)).isEqualTo(new Releases.Progress(5, null));
    }
}

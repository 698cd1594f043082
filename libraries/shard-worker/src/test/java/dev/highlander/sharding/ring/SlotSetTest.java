package dev.highlander.sharding.ring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardInstanceSpec;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SlotSetTest {
    @Test
    void rangesRoundTripAndJoinNeighbors() {
        Random chance = new Random(3);
        for (int i = 0; i < 200; i++) {
            int odds = 1 + chance.nextInt(100);
            SlotSet some = SlotSet.of(IntStream.range(0, SlotSet.SLOTS).filter(_ -> chance.nextInt(100) < odds));
            assertThat(SlotSet.of(some.ranges())).isEqualTo(some);
            assertThat(some.ranges().stream().mapToLong(HashRange::size).sum()).isEqualTo((long) some.size() << 18);
        }
        assertThat(SlotSet.ALL.ranges()).containsExactly(HashRange.ALL);
        assertThat(SlotSet.NONE.ranges()).isEmpty();
    }

    @Test
    void theWorstThatAShardCanOwnFitsIntoItsObject() {
        SlotSet everyOther = SlotSet.of(IntStream.range(0, SlotSet.SLOTS).filter(slot -> slot % 2 == 0));
        assertThat(everyOther.ranges()).hasSize(ShardInstanceSpec.MOST_RANGES);
    }

    @Test
    void aCoverHasAllSlotsWithFewRangesAndSwallowsTheSmallestGaps() {
        SlotSet some = SlotSet.of(IntStream.of(1, 3, 10, 11, 5000, 5002, 16_383));
        assertThat(some.cover(3)).hasSize(3);
        assertThat(SlotSet.of(some.cover(3)))
                .isEqualTo(SlotSet.of(IntStream.of(1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 5000, 5001, 5002, 16_383)));
        assertThat(SlotSet.of(some.cover(1)).containsAll(some)).isTrue();
        assertThat(some.cover(100)).isEqualTo(some.ranges());
    }

    @Test
    void aRangeThatCutsASlotIsRefusedWithItsNumbers() {
        assertThatThrownBy(() -> SlotSet.of(List.of(new HashRange(0, 1000)))).hasMessageContaining("0-1000")
                .hasMessageContaining("262144");
    }

    @Test
    void aRingCannotHaveTwoOwnersOfOneSlot() {
        assertThatThrownBy(() -> Ring.of(Map.of("a", SlotSet.ALL, "b", SlotSet.of(IntStream.of(7)))))
                .hasMessageContaining("slot 7").hasMessageContaining("a").hasMessageContaining("b");
    }
}

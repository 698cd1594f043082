package dev.highlander.bench.shards.faults;

import static org.assertj.core.api.Assertions.assertThat;

import dev.highlander.resources.shard.HashRange;
import dev.highlander.resources.shard.ShardInstance;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceSpec.Leaving;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class SettledTest {
    private static final HashRange LOW = new HashRange(0, (1L << 31) - 1);
    private static final HashRange HIGH = new HashRange(1L << 31, HashRange.LAST);

    @Test
    void shardOfKilledProcessIsUnsettledUntilTakenOver() {
        Settled settled = new Settled(2, Set.of("killed"));
        assertThat(settled).as("its shard names it until its lease is over")
                .rejects(List.of(shard("a", "killed", LOW), shard("b", "one", HIGH)));
        assertThat(settled).as("nobody has it").rejects(List.of(shard("a", "", LOW), shard("b", "one", HIGH)));
        assertThat(settled).accepts(List.of(shard("a", "other", LOW), shard("b", "one", HIGH)));
    }

    @Test
    void nothingIsSettledWhileSomethingMovesOrIsMissing() {
        Settled settled = new Settled(1, Set.of());
        assertThat(settled).rejects(List.of(shard("a", "one", LOW)));
        ShardInstance moving = shard("a", "one", LOW, HIGH);
        assertThat(settled).accepts(List.of(moving));
        ShardInstanceSpec spec = moving.getSpec();
        moving.setSpec(new ShardInstanceSpec(spec.shardId(), spec.config(), spec.epoch(), spec.holder(),
                spec.hashRange(), spec.hashRanges(), List.of(new Leaving("b", 7, "", List.of(LOW))), List.of()));
        assertThat(settled).rejects(List.of(moving));
    }

    private static ShardInstance shard(String name, String holder, HashRange... ranges) {
        ShardInstance shard = new ShardInstance();
        shard.setSpec(new ShardInstanceSpec(name, "keys", 7, holder, ranges[0], List.of(ranges), List.of(),
                List.of()));
        return shard;
    }
}

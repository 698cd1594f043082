package dev.highlander.sharding.manager;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.sharding.ring.Member;
import dev.highlander.sharding.ring.Ring;
import dev.highlander.sharding.ring.Strategy;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class LoadRoundsTest {
    private static final long LEASE = Duration.ofSeconds(6).toNanos();
    private static final List<Member> UNEVEN = List.of(new Member("busy", 1, 0.9, ""), new Member("idle", 1, 0.1, ""));

    private final LoadRounds rounds = new LoadRounds(0);
    private final ShardConfigSpec config;
    private final Ring even;

    LoadRoundsTest() {
        ShardConfig written = new ShardConfig();
        written.setSpec(JsonNodeFactory.instance.objectNode().put("healthCheckInterval", "6s")
                .put("loadBalanceStrategy", "least-loaded"));
        config = written.read(new Problems()).orElseThrow();
        even = Strategy.of(config).assign(Ring.EMPTY, UNEVEN);
    }

    @Test
    void aNewManagerWaitsForLoadsThatWereMeasuredInItsTerm() {
        assertThat(reconcile(even, LEASE - 1)).isEqualTo(even);
        assertThat(reconcile(even, LEASE)).isNotEqualTo(even);
    }

    @Test
    void loadsSetTheTargetRingOnceAndItStaysUntilTheNextRound() {
        Ring target = reconcile(even, LEASE);

        assertThat(reconcile(even, LEASE + 1)).as("before any slot has moved").isEqualTo(target);
        assertThat(reconcile(target, 2 * LEASE)).as("the target is reached, but the loads predate the moves")
                .isEqualTo(target);
        assertThat(reconcile(target, 2 * LEASE + 1).slotsOf("busy").size()).isLessThan(target.slotsOf("busy").size());
    }

    /** One pass of the manager. Returns the ring that it aims at. */
    private Ring reconcile(Ring present, long now) {
        Ring target = rounds.strategy(config, rounds.isDue(config, List.of(), now)).assign(present, UNEVEN);
        Turn.Write move = new Turn.Write(ShardInstanceSpec.joining("busy", "config"), false, "moves");
        rounds.follow(new Turn(target.equals(present) ? List.of() : List.of(move), 0, target), now);
        return target;
    }
}

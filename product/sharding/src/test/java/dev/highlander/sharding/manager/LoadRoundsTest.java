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
        assertThat(turn(even, LEASE - 1)).isEqualTo(even);
        assertThat(turn(even, LEASE)).isNotEqualTo(even);
    }

    @Test
    void loadsSetTheTargetRingOnceAndItStaysUntilTheNextRound() {
        Ring course = turn(even, LEASE);

        assertThat(turn(even, LEASE + 1)).as("while nothing has set out yet").isEqualTo(course);
        assertThat(turn(course, 2 * LEASE)).as("arrived, and the loads are the old ones").isEqualTo(course);
        assertThat(turn(course, 2 * LEASE + 1).slotsOf("busy").size()).isLessThan(course.slotsOf("busy").size());
    }

    private Ring turn(Ring present, long now) {
        Ring target = rounds.strategy(config, rounds.isDue(config, List.of(), now)).assign(present, UNEVEN);
        Turn.Write some = new Turn.Write(ShardInstanceSpec.joining("busy", "config"), false, "moves");
        rounds.follow(new Turn(target.equals(present) ? List.of() : List.of(some), 0, target), now);
        return target;
    }
}

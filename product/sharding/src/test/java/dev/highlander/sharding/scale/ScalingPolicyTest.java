package dev.highlander.sharding.scale;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.highlander.resources.document.Problems;
import dev.highlander.resources.shard.LoadBalanceStrategy;
import dev.highlander.resources.shard.ShardConfig;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.sharding.ring.Member;
import dev.highlander.sharding.ring.Ring;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.ring.Strategy;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.OptionalDouble;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class ScalingPolicyTest {
    private final ScalingPolicy policy = new ScalingPolicy();
    private long now = Long.MAX_VALUE - 1;
    private int shards = 2;
    private int changes;
    /** The number of changes in scaling direction. */
    private int turns;
    private boolean lastUp;

    @Test
    void workersAreAddedOnlyAfterAMinuteOfHighLoad() {
        ShardConfigSpec config = config("{\"minShards\":2}");
        run(config, 59, 1.9);
        assertThat(shards).isEqualTo(2);
        run(config, 2, 1.9);
        assertThat(shards).isEqualTo(4);
        run(config, 3600, 1.9);
        assertThat(shards).as("and it stays").isEqualTo(4);
    }

    @Test
    void workersAreRemovedAfterFiveMinutesOfLowLoad() {
        ShardConfigSpec config = config("{\"minShards\":1}");
        shards = 8;
        run(config, 299, 1.0);
        assertThat(shards).isEqualTo(8);
        run(config, 2, 1.0);
        assertThat(shards).isEqualTo(2);
    }

    @Test
    void aShortPeakChangesNothing() {
        ShardConfigSpec config = config("{\"minShards\":2}");
        for (int i = 0; i < 50; i++) {
            run(config, 50, 1.9);
            run(config, 5, 1.1);
        }
        assertThat(changes).isZero();
    }

    @Test
    void underConstantLoadScalingNeverReversesWhateverTheThresholds() {
        Random chance = new Random(5);
        for (int i = 0; i < 300; i++) {
            double up = 0.2 + chance.nextInt(80) / 100.0;
            double down = Math.max(0, up - 0.1 - chance.nextInt(40) / 100.0);
            ShardConfigSpec config = config("{\"minShards\":1,\"maxShards\":50,\"scaleUpThreshold\":" + up
                    + ",\"scaleDownThreshold\":" + down + "}");
            shards = 1 + chance.nextInt(50);
            changes = 0;
            run(config, 2000, chance.nextDouble() * 30);
            assertThat(turns).as("up %s down %s now %s", up, down, shards).isZero();
        }
    }

    /** Days with a quiet night, a busy noon, noise, and every few hours a rush of some minutes. */
    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void theWorkerCountFollowsADailyLoadCycleWithMinimalKeyMovement(LoadBalanceStrategy rule) {
        ShardConfigSpec config = config(
                "{\"minShards\":2,\"maxShards\":20,\"loadBalanceStrategy\":\"" + rule + "\"}");
        Strategy strategy = Strategy.of(config);
        Random chance = new Random(7);
        Ring ring = strategy.assign(Ring.EMPTY, members(Ring.EMPTY, 0));
        int moved = 0;
        double least = 0;
        for (int minute = 0; minute < 5 * 24 * 60; minute++) {
            double sun = 4 - 3 * Math.cos(minute * 2 * Math.PI / (24 * 60));
            double rush = minute % 300 < 3 ? 1.5 : 1;
            int before = shards;
            run(config, 60, sun * rush * (0.95 + chance.nextDouble() / 10));
            if (shards != before) {
                // Several rounds, as in the manager, because a load-based strategy moves a little at a time.
                for (int round = 0; round < 10; round++) {
                    Ring next = strategy.assign(ring, members(ring, sun));
                    moved += next.difference(ring);
                    ring = next;
                }
                least += (double) SlotSet.SLOTS * Math.abs(shards - before) / Math.max(shards, before);
            }
        }
        assertThat(turns).as("up in the morning, down in the evening, and at most a rush a day that is worth it")
                .isBetween(5, 20);
        assertThat(moved / least).isLessThan(1.1);
    }

    private List<Member> members(Ring ring, double work) {
        return IntStream.range(0, shards).mapToObj(i -> "shard-" + i)
                .map(name -> new Member(name, 1, Math.min(1, work * ring.slotsOf(name).size() / SlotSet.SLOTS), ""))
                .toList();
    }

    @Test
    void aLongQueueAddsWorkersWithoutALoad() {
        ShardConfigSpec config = config("{\"minShards\":2,\"queueDepthThreshold\":100}");
        for (int second = 0; second < 70; second++) {
            apply(policy.decide(config, new Demand(shards, 0.5, 1000, OptionalDouble.empty()), true, tick()));
        }
        assertThat(shards).as("at most twice as many").isEqualTo(4);
    }

    @Test
    void aCostPolicyConsolidatesWorkersThatTheThresholdsWouldKeep() {
        shards = 8;
        run(config("{}"), 600, 3.2);
        assertThat(shards).isEqualTo(8);
        ShardConfigSpec thrifty = config("{\"costPolicy\":{\"targetLoad\":0.75}}");
        run(thrifty, 299, 3.2);
        assertThat(shards).isEqualTo(8);
        run(thrifty, 3600, 3.2);
        assertThat(shards).isEqualTo(5);
        assertThat(changes).isOne();
        run(thrifty, 3600, 4.4);
        assertThat(shards).isEqualTo(6);
        assertThat(changes).isEqualTo(2);
    }

    @Test
    void anUnknownMetricAllowsMoreWorkersButNotFewer() {
        ShardConfigSpec config = config(
                "{\"metric\":{\"url\":\"http://localhost\",\"query\":\"backlog\",\"target\":1}}");
        shards = 4;
        run(config, 3600, 0);
        assertThat(shards).isEqualTo(4);
        run(config, 3600, 4);
        assertThat(shards).isEqualTo(8);
    }

    @Test
    void aCountBelowMinShardsIsRaisedAtOnce() {
        ShardConfigSpec config = config("{\"minShards\":5}");
        apply(policy.decide(config, new Demand(2, 0.5, 0, OptionalDouble.empty()), true, now));
        assertThat(shards).isEqualTo(5);
    }

    /** Simulates a constant load, measured in fully loaded workers. */
    private void run(ShardConfigSpec config, int seconds, double work) {
        for (int second = 0; second < seconds; second++) {
            double load = Math.min(1, work / shards);
            apply(policy.decide(config, new Demand(shards, load, 0, OptionalDouble.empty()), true, tick()));
        }
    }

    private long tick() {
        return now += TimeUnit.SECONDS.toNanos(1);
    }

    private void apply(ScalingDecision decision) {
        if (decision instanceof ScalingDecision.ScaleTo(int next, String _) && next != shards) {
            boolean up = next > shards;
            turns += changes > 0 && up != lastUp ? 1 : 0;
            lastUp = up;
            shards = next;
            changes++;
        }
    }

    private static ShardConfigSpec config(String json) {
        try {
            ShardConfig config = new ShardConfig();
            config.setSpec((ObjectNode) new ObjectMapper().readTree(json));
            return config.read(new Problems()).orElseThrow();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

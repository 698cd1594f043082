package dev.highlander.bench.shards;

import dev.highlander.bench.cluster.ClusterReport.Row;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.resources.shard.ShardInstanceStatus;
import dev.highlander.sharding.health.Health;
import dev.highlander.sharding.health.Heartbeats;
import dev.highlander.sharding.manager.Orchestrator;
import dev.highlander.sharding.manager.Shard;
import dev.highlander.sharding.manager.Situation;
import dev.highlander.sharding.ring.KeyRule;
import dev.highlander.sharding.ring.Ring;
import dev.highlander.sharding.ring.SlotSet;
import dev.highlander.sharding.ring.Strategy;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.ConfigMapBuilder;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.Set;
import java.util.UUID;

/** Measures the CPU time of in-memory sharding decisions: key lookup, heartbeat evaluation and rebalancing. */
final class DecisionTrial {
    private static final long TERM = 1_000_000;
    private static final int OBJECTS = 1 << 12;

    private final int workers;
    private final CpuTimer time = new CpuTimer();
    private volatile long blackHole;

    DecisionTrial(int workers) {
        this.workers = workers;
    }

    List<Row> run() {
        String among = String.format(java.util.Locale.ROOT, " among %,d workers", workers);
        return List.of(
                Row.of("look-up", "from an object to the name of its owner," + among, lookUp(), "ns").atMost(100),
                Row.of("health", String.format(Locale.ROOT, "judging the heartbeats of %,d workers", workers),
                        health() / 1e6, "ms")
                        .atMost(100),
                Row.of("decision", "deciding what moves when one joins," + among, decision() / 1e6, "ms").atMost(5000));
    }

    private Ring ring(ShardConfigSpec config) {
        return Strategy.of(config).assign(Ring.EMPTY,
                shards(Ring.EMPTY, workers).stream().map(shard -> dev.highlander.sharding.ring.Member.of(shard.name()))
                        .toList());
    }

    private double lookUp() {
        KeyRule rule = KeyRule.parse("uid");
        Ring ring = ring(Configs.spec(Configs.plain("consistent-hash", 2)));
        Random chance = new Random(1);
        ConfigMap[] objects = new ConfigMap[OBJECTS];
        for (int i = 0; i < OBJECTS; i++) {
            objects[i] = new ConfigMapBuilder().withNewMetadata().withName("key-" + i)
                    .withUid(new UUID(chance.nextLong(), chance.nextLong()).toString()).endMetadata().build();
        }
        return time.of(count -> {
            long sum = 0;
            for (int i = 0; i < count; i++) {
                sum += ring.shardAt(rule.position(objects[i & (OBJECTS - 1)])).orElseThrow().length();
            }
            blackHole = sum;
        });
    }

    private double health() {
        Heartbeats heartbeats = new Heartbeats();
        List<ShardInstanceSpec> specs = new ArrayList<>();
        List<ShardInstanceStatus> statuses = new ArrayList<>();
        for (int worker = 0; worker < workers; worker++) {
            specs.add(FakeWorkers.spec(worker, TERM, List.of()));
            statuses.add(FakeWorkers.status(worker, TERM, 1));
        }
        return time.of(count -> {
            long alive = 0;
            for (int i = 0; i < count; i++) {
                for (int worker = 0; worker < workers; worker++) {
                    Health health = heartbeats.judge(specs.get(worker).shardId(), specs.get(worker),
                            statuses.get(worker), Duration.ofSeconds(30), i);
                    alive += health == Health.ALIVE ? 1 : 0;
                }
            }
            blackHole = alive;
        });
    }

    private double decision() {
        ShardConfigSpec config = Configs.spec(Configs.plain("consistent-hash", 2));
        List<Shard> shards = shards(ring(config), workers + 1);
        Situation situation = new Situation(config, Strategy.of(config), 1, TERM + workers, shards, true,
                Instant.EPOCH);
        if (Orchestrator.next(situation).writes().isEmpty()) {
            throw new IllegalStateException("a worker joined, but no move was planned");
        }
        return time.of(count -> {
            long writes = 0;
            for (int i = 0; i < count; i++) {
                writes += Orchestrator.next(situation).writes().size();
            }
            blackHole = writes;
        });
    }

    private static List<Shard> shards(Ring ring, int count) {
        var slots = ring.slots();
        List<Shard> shards = new ArrayList<>();
        for (int worker = 0; worker < count; worker++) {
            shards.add(new Shard(
                    FakeWorkers.spec(worker, TERM, slots.getOrDefault(FakeWorkers.name(worker), SlotSet.NONE).ranges()),
                    FakeWorkers.status(worker, TERM, 1), Health.ALIVE, false, Set.of()));
        }
        return shards;
    }
}

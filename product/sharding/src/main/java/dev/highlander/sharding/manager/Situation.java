package dev.highlander.sharding.manager;

import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.sharding.ring.Strategy;
import java.time.Instant;
import java.util.List;

/**
 * The input of the {@link Orchestrator}.
 *
 * @param config the ShardConfig's spec
 * @param strategy computes the target assignment
 * @param term the manager's term
 * @param lastEpoch the highest epoch allocated in that term; 0 if none
 * @param shards the config's shards, each at least as new as the manager's last write to it
 * @param unownedAreFree whether slots that appear in no spec may be assigned, because any former owner has stopped
 * @param now the wall clock time, for display only
 */
public record Situation(ShardConfigSpec config, Strategy strategy, long term, long lastEpoch, List<Shard> shards,
        boolean unownedAreFree, Instant now) {}

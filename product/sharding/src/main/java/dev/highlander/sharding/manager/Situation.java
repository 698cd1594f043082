package dev.highlander.sharding.manager;

import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.sharding.ring.Strategy;
import java.time.Instant;
import java.util.List;

/**
 * All that a manager decides by.
 *
 * @param config what is wanted
 * @param strategy says who is to own what
 * @param term the manager's own term
 * @param lastEpoch the highest epoch that it has given in that term; 0 if none
 * @param shards the config's shards, each in a version not older than the manager's last write to it
 * @param unownedAreFree whether slots that stand in no shard's spec can be given away: whoever had them acts no more
 * @param now for people to read
 */
public record Situation(ShardConfigSpec config, Strategy strategy, long term, long lastEpoch, List<Shard> shards,
        boolean unownedAreFree, Instant now) {}

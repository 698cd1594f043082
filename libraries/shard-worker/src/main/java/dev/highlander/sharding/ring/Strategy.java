package dev.highlander.sharding.ring;

import dev.highlander.resources.shard.ShardConfigSpec;
import java.util.List;

/**
 * A rule by which slots are given to shards.
 *
 * <p>Pure: the answer depends on what is given and not on the order of the members, so every manager comes to the same one. Applied to its own answer
 * it changes nothing: a ring that was reached stays.
 */
@FunctionalInterface
public interface Strategy {
    /**
     * Who is to own what.
     *
     * @param present who owns what, among them shards that are no members any more
     * @param members who may own something, each name once
     * @return a ring in which every slot has a member; an empty one if there are no members
     */
    Ring assign(Ring present, List<Member> members);

    /** The rule that a config names. */
    static Strategy of(ShardConfigSpec config) {
        return switch (config.loadBalanceStrategy()) {
            case CONSISTENT_HASH -> new ConsistentHash(config.virtualNodes());
            case BOUNDED_HASH -> new BoundedHash(config.virtualNodes(), config.maxLoadFactor());
            case ROUND_ROBIN -> new Shares(Shares::equal);
            case WEIGHTED -> new Shares(Shares::byCapacity);
            case ZONE_AWARE -> new Shares(Shares::byZone);
            case LEAST_LOADED -> new LeastLoaded();
        };
    }
}

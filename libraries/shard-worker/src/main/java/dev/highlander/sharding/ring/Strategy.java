package dev.highlander.sharding.ring;

import dev.highlander.resources.shard.ShardConfigSpec;
import java.util.List;

/**
 * Assigns slots to shards.
 *
 * <p>A strategy is deterministic and independent of the members' order, so every manager computes the same result. It
 * is also idempotent: applied to its own result, it changes nothing.
 */
@FunctionalInterface
public interface Strategy {
    /**
     * Computes the desired assignment.
     *
     * @param present the current assignment, which may include former members
     * @param members the shards that may own slots, with unique names
     * @return a ring with every slot assigned, or the empty ring if there are no members
     */
    Ring assign(Ring present, List<Member> members);

    /** Returns the config's {@code loadBalanceStrategy}. */
    static Strategy of(ShardConfigSpec config) {
        return switch (config.loadBalanceStrategy()) {
            case CONSISTENT_HASH -> new ConsistentHash(config.virtualNodes());
            case BOUNDED_HASH -> new BoundedHash(config.virtualNodes(), config.maxLoadFactor());
            case ROUND_ROBIN -> new WeightedShares(WeightedShares::equal);
            case WEIGHTED -> new WeightedShares(WeightedShares::byCapacity);
            case ZONE_AWARE -> new WeightedShares(WeightedShares::byZone);
            case LEAST_LOADED -> new LeastLoaded();
        };
    }
}

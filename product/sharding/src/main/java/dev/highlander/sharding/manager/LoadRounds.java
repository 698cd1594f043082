package dev.highlander.sharding.manager;

import dev.highlander.resources.shard.LoadBalanceStrategy;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.sharding.ring.Member;
import dev.highlander.sharding.ring.Ring;
import dev.highlander.sharding.ring.Strategy;
import java.util.List;

/**
 * Runs a load-based strategy in rounds. A load reflects the slots that a shard had when it was measured, so reacting to
 * it in every reconciliation would overshoot and oscillate. Instead the loads are used once, the resulting target is
 * held until it is reached, and the next round waits for fresh measurements. Not thread-safe.
 */
final class LoadRounds {
    private Ring target = Ring.EMPTY;
    private long lastMove;

    /** Assumes that slots have just moved, because earlier moves are unknown. All times are monotonic nanoseconds. */
    LoadRounds(long now) {
        this.lastMove = now;
    }

    /**
     * Whether a round may begin: nothing has moved for a lease, so every worker has reported a complete measurement.
     */
    boolean isDue(ShardConfigSpec config, List<Shard> shards, long now) {
        if (Shard.areRebalancing(shards)) {
            lastMove = now;
        }
        return goesByLoad(config) && now - lastMove >= config.healthCheckInterval().toNanos();
    }

    /**
     * Returns the config's strategy. Unless a round is {@linkplain #isDue due}, it ignores loads and holds the last
     * target.
     */
    Strategy strategy(ShardConfigSpec config, boolean due) {
        Strategy rule = Strategy.of(config);
        if (due || !goesByLoad(config)) {
            return rule;
        }
        Ring held = target;
        return (present, members) -> rule.assign(held.equals(Ring.EMPTY) ? present : held,
                members.stream().map(Member::withoutLoad).toList());
    }

    /** Records a turn's target. */
    void follow(Turn turn, long now) {
        target = turn.target();
        if (!turn.writes().isEmpty()) {
            lastMove = now;
        }
    }

    private static boolean goesByLoad(ShardConfigSpec config) {
        return config.loadBalanceStrategy() == LoadBalanceStrategy.LEAST_LOADED;
    }
}

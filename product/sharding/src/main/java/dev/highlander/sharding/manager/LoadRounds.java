package dev.highlander.sharding.manager;

import dev.highlander.resources.shard.LoadBalanceStrategy;
import dev.highlander.resources.shard.ShardConfigSpec;
import dev.highlander.sharding.ring.Member;
import dev.highlander.sharding.ring.Ring;
import dev.highlander.sharding.ring.Strategy;
import java.util.List;

/**
 * Has a strategy that goes by load do so in rounds. A load tells of the slots that a shard had while it was measured: who heeds it again in every
 * turn moves far too much, and then back, for ever. So loads are heeded once, the course that they gave is held until it is reached, and the next
 * round begins when everybody has measured again. Not for several threads.
 */
final class LoadRounds {
    private Ring course = Ring.EMPTY;
    private long lastMove;

    /** What moved before this instant is not known. All instants are nanoseconds of a monotonic clock. */
    LoadRounds(long now) {
        this.lastMove = now;
    }

    /** Looks whether a round may begin: nothing has moved for a lease, in which each worker reports a whole measurement. */
    boolean isDue(ShardConfigSpec config, List<Shard> shards, long now) {
        if (Shard.areRebalancing(shards)) {
            lastMove = now;
        }
        return goesByLoad(config) && now - lastMove >= config.healthCheckInterval().toNanos();
    }

    /** The config's strategy for a turn in which a round is {@linkplain #isDue due}, or is not. */
    Strategy strategy(ShardConfigSpec config, boolean due) {
        Strategy rule = Strategy.of(config);
        if (due || !goesByLoad(config)) {
            return rule;
        }
        Ring held = course;
        return (present, members) -> rule.assign(held.equals(Ring.EMPTY) ? present : held,
                members.stream().map(Member::withoutLoad).toList());
    }

    /** Takes note of what was decided. */
    void follow(Turn turn, long now) {
        course = turn.target();
        if (!turn.writes().isEmpty()) {
            lastMove = now;
        }
    }

    private static boolean goesByLoad(ShardConfigSpec config) {
        return config.loadBalanceStrategy() == LoadBalanceStrategy.LEAST_LOADED;
    }
}

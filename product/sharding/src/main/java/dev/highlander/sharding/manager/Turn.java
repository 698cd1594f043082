package dev.highlander.sharding.manager;

import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.sharding.ring.Ring;
import java.util.List;

/**
 * What is to be written next. The writes may be done in any order, at once, and each may fail: the next turn goes on from what is there.
 *
 * @param writes new specs, at most one for each shard
 * @param lastEpoch the highest epoch given up to now
 * @param target who is to own what in the end; empty if that was not asked, or nobody is there
 */
public record Turn(List<Write> writes, long lastEpoch, Ring target) {
    /**
     * A new spec for a shard.
     *
     * @param spec the whole of it
     * @param failed whether its worker was silent for too long, which its status is to say
     * @param why for the log
     */
    public record Write(ShardInstanceSpec spec, boolean failed, String why) {
        /** Whose. */
        public String shard() {
            return spec.shardId();
        }
    }
}

package dev.highlander.sharding.manager;

import dev.highlander.resources.shard.ShardInstanceSpec;
import dev.highlander.sharding.ring.Ring;
import java.util.List;

/**
 * The plan of one reconciliation. Its writes may run in any order or concurrently, and any may fail: the next turn
 * starts from the stored state.
 *
 * @param writes the new specs, at most one per shard
 * @param lastEpoch the highest epoch allocated so far
 * @param target the target assignment; empty if it was not computed or there are no members
 */
public record Turn(List<Write> writes, long lastEpoch, Ring target) {
    /**
     * A new spec for a shard.
     *
     * @param spec the complete spec
     * @param failed whether the worker's lease expired, so that the status should become Failed
     * @param why the reason, for the log
     */
    public record Write(ShardInstanceSpec spec, boolean failed, String why) {
        /** Returns the shard's name. */
        public String shard() {
            return spec.shardId();
        }
    }
}

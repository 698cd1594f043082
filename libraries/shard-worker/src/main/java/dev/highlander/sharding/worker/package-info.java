/**
 * The shard worker, which processes the keys that its shard owns.
 *
 * <p>{@link dev.highlander.sharding.worker.ShardWorker} watches its ShardInstance and the objects that the ShardConfig
 * selects, passes those objects to a {@link dev.highlander.sharding.worker.Processor}, and sends heartbeats.
 * {@link dev.highlander.sharding.worker.Tenure} decides which keys may be processed, and until when.
 */
@NullMarked
package dev.highlander.sharding.worker;

import org.jspecify.annotations.NullMarked;

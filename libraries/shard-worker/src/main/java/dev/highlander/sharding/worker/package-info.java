/**
 * Works on the keys that a shard owns.
 *
 * <p>In: the shard's ShardInstance, the objects that its ShardConfig selects, and a {@link dev.highlander.sharding.worker.Processor}. Out: what that
 * does, and the worker's reports. {@link dev.highlander.sharding.worker.Tenure} decides what may be worked on and until when; it knows no network.
 */
@NullMarked
package dev.highlander.sharding.worker;

import org.jspecify.annotations.NullMarked;

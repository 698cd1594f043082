/**
 * The shard manager, which assigns slots to workers and scales their StatefulSet.
 *
 * <p>{@link dev.highlander.sharding.manager.Orchestrator} computes each ShardInstance's next spec from the ShardConfig
 * and the workers' reports, without I/O. {@link dev.highlander.sharding.manager.ShardManager} is the controller that
 * applies the result.
 */
@NullMarked
package dev.highlander.sharding.manager;

import org.jspecify.annotations.NullMarked;

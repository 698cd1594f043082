/**
 * Who owns what.
 *
 * <p>In: ShardConfigs, ShardInstances and what their workers say. Out: the next spec of each instance, and as many workers as are needed.
 * {@link dev.highlander.sharding.manager.Orchestrator} decides and is pure; {@link dev.highlander.sharding.manager.ShardManager} carries it out.
 */
@NullMarked
package dev.highlander.sharding.manager;

import org.jspecify.annotations.NullMarked;

/**
 * The custom resources for sharding. A {@link dev.highlander.resources.shard.ShardConfig} defines what is sharded and
 * how, and a {@link dev.highlander.resources.shard.ShardInstance} records one worker's assignment.
 * {@code docs/shards/shards.md} describes their fields.
 */
@NullMarked
package dev.highlander.resources.shard;

import org.jspecify.annotations.NullMarked;

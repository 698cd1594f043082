/**
 * Keys that are divided among workers, as custom resources: {@link dev.highlander.resources.shard.ShardConfig} says what is divided and how,
 * {@link dev.highlander.resources.shard.ShardInstance} says what one worker owns.
 *
 * <p>In: the fields of {@code docs/shards/shards.md}. Out: typed objects for clients, and the definitions under {@code deploy/crds}.
 */
@NullMarked
package dev.highlander.resources.shard;

import org.jspecify.annotations.NullMarked;

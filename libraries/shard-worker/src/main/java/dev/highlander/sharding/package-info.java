/**
 * Many owners, each key exactly one: keys are divided among workers, and change hands without ever having two.
 *
 * <p>{@link dev.highlander.sharding.ring} says where a key belongs, {@link dev.highlander.sharding.manager} who owns it,
 * {@link dev.highlander.sharding.worker} works on it. The protocol stands in {@code docs/internals/shard-protocol.md}.
 */
@NullMarked
package dev.highlander.sharding;

import org.jspecify.annotations.NullMarked;

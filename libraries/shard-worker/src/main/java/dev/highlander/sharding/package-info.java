/**
 * Sharding: divides keys among workers, and moves them so that no key ever has two owners.
 *
 * <p>{@link dev.highlander.sharding.ring} maps keys to slots, the shard manager assigns slots to workers, and
 * {@link dev.highlander.sharding.worker} processes the keys. {@code docs/internals/shard-protocol.md} describes the
 * protocol.
 */
@NullMarked
package dev.highlander.sharding;

import org.jspecify.annotations.NullMarked;

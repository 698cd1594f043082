/**
 * The hash ring of 2³² positions, divided into 16,384 slots, and the strategies that assign slots to shards.
 *
 * <p>Everything here is deterministic, so all processes agree. It uses no clock, threads or API calls.
 */
@NullMarked
package dev.highlander.sharding.ring;

import org.jspecify.annotations.NullMarked;

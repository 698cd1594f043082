/**
 * The shard fault suite. Real worker and manager processes are killed, paused, drained and scaled while objects change.
 * A receiver detects objects that two workers process at once, or that none processes. The result is a {@link
 * dev.highlander.bench.shards.faults.ShardFaultReport}.
 */
@NullMarked
package dev.highlander.bench.shards.faults;

import org.jspecify.annotations.NullMarked;

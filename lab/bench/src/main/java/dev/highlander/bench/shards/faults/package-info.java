/**
 * The shards' fault suite: real worker and manager processes are killed, stopped, drained and multiplied while objects change, and a receiver that all workers send to
 * sees whether anything is worked on by two at once, or not at all.
 *
 * <p>In: faults. Out: a {@link dev.highlander.bench.shards.faults.ShardFaultReport}.
 */
@NullMarked
package dev.highlander.bench.shards.faults;

import org.jspecify.annotations.NullMarked;

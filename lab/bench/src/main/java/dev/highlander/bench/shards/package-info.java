/**
 * The shard benchmark: the balance of each strategy, and the throughput and cost of managers and workers.
 *
 * <p>The manager, workers and API server share this process, as they do in {@code highlander up}.
 */
@NullMarked
package dev.highlander.bench.shards;

import org.jspecify.annotations.NullMarked;

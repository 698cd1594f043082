/**
 * The shard benchmark: key placement compared with other consistent hashing algorithms, and the throughput and cost of
 * managers and workers.
 *
 * <p>The other algorithms are implemented here only for that comparison. The manager, workers and API server share this
 * process, as they do in {@code highlander up}.
 */
@NullMarked
package dev.highlander.bench.shards;

import org.jspecify.annotations.NullMarked;

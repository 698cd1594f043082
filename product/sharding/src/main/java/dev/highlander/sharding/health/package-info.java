/**
 * Failure detection for shard workers. Classifies a worker as alive, suspect or lapsed from the times of its heartbeats
 * on the observer's monotonic clock. Only a lapsed lease proves that a worker has stopped. Does no I/O.
 */
@NullMarked
package dev.highlander.sharding.health;

import org.jspecify.annotations.NullMarked;

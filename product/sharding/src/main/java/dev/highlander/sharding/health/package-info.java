/**
 * Who is alive.
 *
 * <p>In: when heartbeats were seen, by the watcher's own monotonic clock. Out: alive, suspect, or lapsed, which alone is certain. Pure.
 */
@NullMarked
package dev.highlander.sharding.health;

import org.jspecify.annotations.NullMarked;

/** Autoscaling of shard workers by load, queue depth and a custom metric. Does no I/O; time is passed in. */
@NullMarked
package dev.highlander.sharding.scale;

import org.jspecify.annotations.NullMarked;

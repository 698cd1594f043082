/** The lease store for Redis: {@link dev.highlander.ownership.redis.RedisLeaseStore}. */
@NullMarked
@Supported
package dev.highlander.ownership.redis;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;

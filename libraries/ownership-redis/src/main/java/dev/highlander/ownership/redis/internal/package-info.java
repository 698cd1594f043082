/** Registers this store with the entry point. No API. */
@NullMarked
package dev.highlander.ownership.redis.internal;

import org.jspecify.annotations.NullMarked;

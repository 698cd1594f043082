/** Leases in Redis: scripts, the server's clock, wake-ups by publish/subscribe. */
@NullMarked
@Supported
package dev.highlander.ownership.redis;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;

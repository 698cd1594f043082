/**
 * A monotonic clock with timers. {@link dev.highlander.ownership.time.TimeSource} is injected wherever a decision
 * depends on time, so that tests and the simulator can control it.
 */
@NullMarked
@Supported
package dev.highlander.ownership.time;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;

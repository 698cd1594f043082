/** The ShedLock integration. See {@link dev.highlander.shedlock.HighlanderLockProvider}. */
@NullMarked
@Supported
package dev.highlander.shedlock;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;

/**
 * Implementations of {@link dev.highlander.ownership.Fence} for a SQL database, a file, an HTTP service and Redis. They
 * need only the JDK.
 *
 * <p>A fence rejects a former owner's writes once its successor has started. Each class states the conditions under
 * which that holds.
 */
@NullMarked
@Supported
package dev.highlander.ownership.fence;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;

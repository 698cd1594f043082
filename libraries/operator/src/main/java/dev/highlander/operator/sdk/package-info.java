/**
 * Sharding for operators that are written with the Java Operator SDK, which must be on the class path. See
 * {@link dev.highlander.operator.sdk.ShardedOperator}.
 */
@NullMarked
@Supported
package dev.highlander.operator.sdk;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;

/**
 * Operators of which all replicas act at once, each object with exactly one of them.
 *
 * <p>{@link dev.highlander.operator.ShardedReconciler} is for those written with the fabric8 client, {@code sdk.ShardedOperator} for those of the Java
 * Operator SDK; {@link dev.highlander.operator.Shards} is what both stand on, for everything else. The protocol stands in {@code docs/shards.md}, what it is
 * good for in {@code docs/operators.md}.
 */
@NullMarked
@Supported
package dev.highlander.operator;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;

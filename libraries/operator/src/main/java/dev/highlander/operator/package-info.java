/**
 * Sharded operators: all replicas are active, and each object is reconciled by exactly one of them.
 *
 * <p>Use {@link dev.highlander.operator.ShardedReconciler} with the fabric8 client, {@code sdk.ShardedOperator} with
 * the Java Operator SDK, and {@link dev.highlander.operator.Shards} with a reconcile loop of your own. See
 * {@code docs/shards/operators.md}.
 */
@NullMarked
@Supported
package dev.highlander.operator;

import dev.highlander.ownership.Supported;
import org.jspecify.annotations.NullMarked;

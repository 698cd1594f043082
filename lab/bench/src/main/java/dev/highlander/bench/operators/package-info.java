/**
 * {@code highlander bench operators}: compares leader election, static shards and dynamic shards when an operator's
 * replica is added, paused or killed. {@code docs/shards/operators.md} discusses the results.
 */
@NullMarked
package dev.highlander.bench.operators;

import org.jspecify.annotations.NullMarked;

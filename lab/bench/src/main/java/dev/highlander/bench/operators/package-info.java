/**
 * Operators of which one replica acts, of which each has a fixed part, and of which all share: what happens to the objects when a replica is added, stands still or
 * dies. Behind {@code highlander bench operators}; what it finds is discussed in {@code docs/shards/operators.md}.
 */
@NullMarked
package dev.highlander.bench.operators;

import org.jspecify.annotations.NullMarked;

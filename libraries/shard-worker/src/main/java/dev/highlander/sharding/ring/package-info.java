/**
 * Where a key belongs: the ring of 2³² positions, cut into 16,384 slots, and the rules by which slots are given to shards.
 *
 * <p>In: keys; the shards that there are, with what is known of them. Out: who is to own which slots. All of it is pure: the same input gives
 * the same answer in every process, and nothing here knows of time, threads or Kubernetes.
 */
@NullMarked
package dev.highlander.sharding.ring;

import org.jspecify.annotations.NullMarked;

/**
 * Deterministic simulation of the shard protocol. It runs the real {@link dev.highlander.sharding.manager.Term} and
 * {@link dev.highlander.sharding.worker.Membership} in virtual time, with faulty clocks and networks.
 *
 * <p>A run returns invariant violations and statistics. The same seed gives the same run.
 */
@NullMarked
package dev.highlander.sharding.simulator;

import org.jspecify.annotations.NullMarked;

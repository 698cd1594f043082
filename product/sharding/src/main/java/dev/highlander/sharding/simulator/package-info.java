/**
 * Shards under virtual time and seeded faults: the manager's {@link dev.highlander.sharding.manager.Term} and the workers'
 * {@link dev.highlander.sharding.worker.Membership} as they run in a cluster, before a store, clocks and a network that misbehave.
 *
 * <p>In: a seed. Out: what was violated, which must be nothing, and figures. The same seed gives the same run.
 */
@NullMarked
package dev.highlander.sharding.simulator;

import org.jspecify.annotations.NullMarked;

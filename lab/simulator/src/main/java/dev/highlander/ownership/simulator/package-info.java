/**
 * A deterministic simulator that runs the production elector against models of each store, with virtual time and seeded
 * faults.
 *
 * <p>A seed yields a {@link dev.highlander.ownership.simulator.SimulationResult} with any invariant violations, the
 * history that led to them, and event counts. The same seed always gives the same schedule.
 */
@NullMarked
package dev.highlander.ownership.simulator;

import org.jspecify.annotations.NullMarked;

/**
 * The election benchmark: lease latency, failover time and the cost of holding leases on each store, compared with
 * other libraries.
 *
 * <p>It takes {@link dev.highlander.bench.election.speed.SpeedOptions}, and produces a {@link
 * dev.highlander.bench.election.speed.SpeedReport} with the results, their targets, and any skipped measurements.
 */
@NullMarked
package dev.highlander.bench.election.speed;

import org.jspecify.annotations.NullMarked;

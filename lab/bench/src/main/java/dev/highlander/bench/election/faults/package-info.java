/**
 * The election fault suite. It injects faults into real contenders, networks and stores, while a witness records the
 * owners' writes.
 *
 * <p>The {@link dev.highlander.bench.election.faults.FaultReport} gives, for each fault, the number of conflicting
 * writes, which must be zero, and the time without an owner, or the reason why the fault could not be run.
 */
@NullMarked
package dev.highlander.bench.election.faults;

import org.jspecify.annotations.NullMarked;

/**
 * The witness: a process that receives the owners' writes over loopback, rejects those with stale epochs, and records
 * all of them in order.
 *
 * <p>The {@link dev.highlander.bench.election.witness.Checker} verifies its history of {@link
 * dev.highlander.bench.election.witness.Sighting}s.
 */
@NullMarked
package dev.highlander.bench.election.witness;

import org.jspecify.annotations.NullMarked;

/**
 * Keeps a guarded program running while the API server is away: a long lease in the store, which a witness can cut short. Not API.
 *
 * <p>The cores do no I/O of their own: {@link dev.highlander.guard.internal.witness.Holder} asks for vouches,
 * {@link dev.highlander.guard.internal.witness.Takeover} for a clearance, and {@link dev.highlander.guard.internal.witness.Promises} responds to both.
 * {@code UdpNetwork} and {@code WitnessServer} carry their requests. The rules are numbered as in {@code docs/internals/witness-protocol.md}.
 */
@NullMarked
package dev.highlander.guard.internal.witness;

import org.jspecify.annotations.NullMarked;

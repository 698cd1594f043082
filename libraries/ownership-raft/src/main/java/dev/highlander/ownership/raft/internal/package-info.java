/** The election backoff, which the simulator shares, and reflective access to Ratis. Not part of the API. */
@NullMarked
package dev.highlander.ownership.raft.internal;

import org.jspecify.annotations.NullMarked;

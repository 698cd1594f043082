/**
 * The replicated state machine, which holds leases and a small map, and the binary formats of its commands, replies and
 * snapshots.
 */
@NullMarked
package dev.highlander.ownership.raft.state;

import org.jspecify.annotations.NullMarked;

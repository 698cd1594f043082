/**
 * Additions to Ratis' leader election: fast detection of a crashed leader, connections that are kept open for votes,
 * and logging of each election's cause.
 */
@NullMarked
package dev.highlander.ownership.raft.election;

import org.jspecify.annotations.NullMarked;

/**
 * Group membership: peer discovery, bootstrapping, rejoining after the loss of a log, and the promotion and removal of
 * members.
 */
@NullMarked
package dev.highlander.ownership.raft.membership;

import org.jspecify.annotations.NullMarked;

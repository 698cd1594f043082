/**
 * Replica sets and replication controllers: a number of equal pods is kept, whatever happens to each.
 *
 * <p>In come an owner and the pods that are its own, out come how many pods to create or which ones to delete, and what the owner's status
 * says. Both kinds are one mechanism; {@link dev.highlander.controlplane.controllers.replica.ReplicaKind} says where they differ.
 */
@NullMarked
package dev.highlander.controlplane.controllers.replica;

import org.jspecify.annotations.NullMarked;

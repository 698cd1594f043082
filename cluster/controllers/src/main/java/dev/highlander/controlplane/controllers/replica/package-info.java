/**
 * The controller for ReplicaSets and ReplicationControllers. Both share one implementation; {@link
 * dev.highlander.controlplane.controllers.replica.ReplicaKind} adapts their differences.
 */
@NullMarked
package dev.highlander.controlplane.controllers.replica;

import org.jspecify.annotations.NullMarked;

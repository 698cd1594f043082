package dev.highlander.controlplane.controllers.replica;

import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.HasMetadata;

/**
 * Adapts ReplicaSets and ReplicationControllers to one controller.
 *
 * @param <T> the object type
 */
interface ReplicaKind<T extends HasMetadata> {
    Class<T> type();

    /** The name under which events are recorded. */
    String component();

    LabelQuery selector(T owner);

    /** Extracts the spec and status in a common form. */
    DesiredReplicas read(T owner);

    /** Returns a copy with the given status. */
    T with(T owner, ReplicaStatus status);
}

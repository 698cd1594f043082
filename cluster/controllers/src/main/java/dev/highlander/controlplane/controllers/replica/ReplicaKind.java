package dev.highlander.controlplane.controllers.replica;

import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.HasMetadata;

/**
 * Where replica sets and replication controllers differ: in the places where the same things stand.
 *
 * @param <T> the kind of object
 */
interface ReplicaKind<T extends HasMetadata> {
    /** The class of the objects. */
    Class<T> type();

    /** The name under which events are recorded. */
    String component();

    /** Which pods an object selects. */
    LabelQuery selector(T owner);

    /** What an object asks for. */
    WantedReplicas read(T owner);

    /** The object with another status. */
    T with(T owner, ReplicaStatus status);
}

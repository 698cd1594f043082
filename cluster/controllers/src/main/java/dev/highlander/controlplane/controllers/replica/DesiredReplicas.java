package dev.highlander.controlplane.controllers.replica;

import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.time.Duration;

/**
 * The spec and stored status of a ReplicaSet or ReplicationController, in a common form.
 *
 * @param owner the object itself
 * @param minReady how long a pod must be ready to count as available
 */
record DesiredReplicas(HasMetadata owner, int replicas, Duration minReady, LabelQuery selector,
        PodTemplateSpec template,
        ReplicaStatus status) {
    long generation() {
        Long generation = owner.getMetadata().getGeneration();
        return generation == null ? 0 : generation;
    }

    /** Whether the owner is being deleted, and so no longer manages its pods. */
    boolean leaving() {
        return owner.getMetadata().getDeletionTimestamp() != null;
    }
}

package dev.highlander.controlplane.controllers.deployment;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;

/** One API write of the Deployment controller. The controller must tolerate a crash after any of them. */
sealed interface Write {
    /** Creates the ReplicaSet for a new template. */
    record Create(ReplicaSet set) implements Write {}

    /**
     * Updates a ReplicaSet's replicas, minReadySeconds or annotations.
     *
     * @param before the observed version, on which the update is conditional
     */
    record Change(ReplicaSet before, ReplicaSet after) implements Write {}

    /** Deletes an old ReplicaSet. */
    record Delete(ReplicaSet set) implements Write {}

    /** Writes the given Deployment's status and revision annotation. */
    record Status(Deployment deployment) implements Write {}
}

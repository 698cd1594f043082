package dev.highlander.controlplane.controllers.deployment;

import io.fabric8.kubernetes.api.model.apps.Deployment;
import io.fabric8.kubernetes.api.model.apps.ReplicaSet;

/** Something that the deployment controller writes. After any of them it may crash. */
sealed interface Write {
    /** Makes the replica set of a new template. */
    record Create(ReplicaSet set) implements Write {}

    /**
     * Changes size, minimum of readiness or annotations of a replica set.
     *
     * @param before as it was seen; if it is no longer so, nothing shall be written
     */
    record Change(ReplicaSet before, ReplicaSet after) implements Write {}

    /** Forgets an old template. */
    record Delete(ReplicaSet set) implements Write {}

    /** Writes status and revision of the deployment, which is as it shall become. */
    record Status(Deployment deployment) implements Write {}
}

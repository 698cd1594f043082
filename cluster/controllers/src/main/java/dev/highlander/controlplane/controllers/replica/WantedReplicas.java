package dev.highlander.controlplane.controllers.replica;

import dev.highlander.reconcile.select.LabelQuery;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import java.time.Duration;

/**
 * What a replica set or a replication controller asks for, and what its status says so far.
 *
 * @param owner the object itself
 * @param replicas how many pods there shall be
 * @param minReady how long a pod has to be ready to count as available
 * @param selector which pods may be its own
 * @param template what a new pod is like
 * @param status what was last written
 */
record WantedReplicas(HasMetadata owner, int replicas, Duration minReady, LabelQuery selector, PodTemplateSpec template,
        ReplicaStatus status) {
    /** Which version of the owner's specification this is. */
    long generation() {
        Long generation = owner.getMetadata().getGeneration();
        return generation == null ? 0 : generation;
    }

    /** Whether the owner waits for its own end, and does nothing about its pods any more. */
    boolean leaving() {
        return owner.getMetadata().getDeletionTimestamp() != null;
    }
}

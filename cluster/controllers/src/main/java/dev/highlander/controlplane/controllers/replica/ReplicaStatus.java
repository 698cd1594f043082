package dev.highlander.controlplane.controllers.replica;

import io.fabric8.kubernetes.api.model.apps.ReplicaSetCondition;
import java.util.List;

/**
 * What the status of a replica set or a replication controller says.
 *
 * @param replicas its pods that run or may yet run
 * @param fullyLabeled those that have all labels of the template
 * @param ready those that may be sent requests
 * @param available those that have been ready for long enough
 * @param observedGeneration the generation of the owner that this is about
 * @param conditions none, or {@code ReplicaFailure}
 */
record ReplicaStatus(int replicas, int fullyLabeled, int ready, int available, long observedGeneration,
        List<ReplicaSetCondition> conditions) {
    /** Keeps the list from changing. */
    ReplicaStatus {
        conditions = List.copyOf(conditions);
    }
}

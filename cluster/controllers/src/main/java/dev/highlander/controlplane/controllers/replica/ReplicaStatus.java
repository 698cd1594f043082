package dev.highlander.controlplane.controllers.replica;

import io.fabric8.kubernetes.api.model.apps.ReplicaSetCondition;
import java.util.List;

/**
 * The status of a ReplicaSet or ReplicationController.
 *
 * @param replicas the number of active pods
 * @param fullyLabeled those with all of the template's labels
 * @param ready those that are ready
 * @param available those that have been ready for minReadySeconds
 * @param conditions none, or {@code ReplicaFailure}
 */
record ReplicaStatus(int replicas, int fullyLabeled, int ready, int available, long observedGeneration,
        List<ReplicaSetCondition> conditions) {
    ReplicaStatus {
        conditions = List.copyOf(conditions);
    }
}

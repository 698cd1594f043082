package dev.highlander.controlplane.controllers.stateful;

import static dev.highlander.controlplane.controllers.owned.Counts.unlessNone;
import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatus;
import io.fabric8.kubernetes.api.model.apps.StatefulSetStatusBuilder;

/** Computes a StatefulSet's status. */
final class SetStatus {
    private SetStatus() {}

    /**
     * Computes the status.
     *
     * @param collisions the collisionCount of revision names
     */
    static StatefulSetStatus of(SetView view, int collisions) {
        int ready = 0;
        int available = 0;
        int current = 0;
        int updated = 0;
        for (Pod pod : view.pods().values()) {
            if (isReady(pod)) {
                ready++;
                available += view.isAvailable(pod) ? 1 : 0;
            }
            if (pod.getMetadata().getDeletionTimestamp() == null) {
                current += Identity.revision(pod).equals(view.current()) ? 1 : 0;
                updated += Identity.revision(pod).equals(view.update()) ? 1 : 0;
            }
        }
        int all = view.pods().size();
        int wanted = view.replicas();
        // Once all pods are updated and ready, the update revision becomes the current one.
        boolean complete = view.rolling() && all == wanted && ready == wanted && updated == wanted;
        return new StatefulSetStatusBuilder(known(view.set()))
                .withObservedGeneration(view.set().getMetadata().getGeneration())
                .withReplicas(all)
                .withReadyReplicas(unlessNone(ready))
                .withAvailableReplicas(available)
                .withCurrentReplicas(unlessNone(complete ? updated : current))
                .withUpdatedReplicas(unlessNone(updated))
                .withCurrentRevision(complete ? view.update() : view.current())
                .withUpdateRevision(view.update())
                .withCollisionCount(collisions)
                .build();
    }

    /** Returns the stored status, never null. */
    static StatefulSetStatus known(StatefulSet set) {
        return requireNonNullElse(set.getStatus(), new StatefulSetStatus());
    }

    private static boolean isReady(Pod pod) {
        return PodStates.isIn(pod, "Running")
                && PodStates.ready(pod);
    }
}

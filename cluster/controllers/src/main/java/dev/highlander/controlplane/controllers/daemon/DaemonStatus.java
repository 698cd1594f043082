package dev.highlander.controlplane.controllers.daemon;

import static dev.highlander.controlplane.controllers.owned.Counts.unlessNone;
import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.PodStates;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.apps.DaemonSet;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatus;
import io.fabric8.kubernetes.api.model.apps.DaemonSetStatusBuilder;
import java.util.List;
import java.util.Map;

/** Computes a DaemonSet's status. It counts nodes, each by its oldest pod. */
final class DaemonStatus {
    private DaemonStatus() {}

    /**
     * Computes the status.
     *
     * @param collisions the collisionCount of revision names
     */
    static DaemonSetStatus of(DaemonView view, int collisions) {
        int current = 0;
        int misscheduled = 0;
        int ready = 0;
        int available = 0;
        int updated = 0;
        for (Map.Entry<String, NodeEligibility.Verdict> node : view.verdicts().entrySet()) {
            List<Pod> pods = view.on(node.getKey());
            if (pods.isEmpty()) {
                continue;
            }
            if (node.getValue() != NodeEligibility.Verdict.RUN) {
                misscheduled++;
                continue;
            }
            Pod oldest = pods.getFirst();
            current++;
            ready += PodStates.ready(oldest) ? 1 : 0;
            available += view.isAvailable(oldest) ? 1 : 0;
            updated += view.isCurrent(oldest) ? 1 : 0;
        }
        int desired = view.desired();
        return new DaemonSetStatusBuilder(known(view.set()))
                .withObservedGeneration(view.set().getMetadata().getGeneration())
                .withDesiredNumberScheduled(desired)
                .withCurrentNumberScheduled(current)
                .withNumberMisscheduled(misscheduled)
                .withNumberReady(ready)
                .withNumberAvailable(unlessNone(available))
                .withNumberUnavailable(unlessNone(desired - available))
                .withUpdatedNumberScheduled(unlessNone(updated))
                .withCollisionCount(unlessNone(collisions))
                .build();
    }

    /** Returns the stored status, never null. */
    static DaemonSetStatus known(DaemonSet set) {
        return requireNonNullElse(set.getStatus(), new DaemonSetStatus());
    }
}

package dev.highlander.workloads.internal.guard.model;

import dev.highlander.guard.internal.rollout.BlockedRollout;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.apps.Deployment;
import java.util.List;
import java.util.Optional;

/**
 * Live reads for an injected object that gains or loses its guard, as by {@code kubectl rollout undo}.
 *
 * @param unguarded the object, if its template has no guard
 * @param standbys the Deployment of its standbys, if it is unguarded
 * @param services those of its namespace, if it is unguarded
 * @param blockers the ReplicaSets whose pods keep those of the present template from being scheduled
 * @param pods those that it selects, once the guarded ones are gone
 */
public record RolloutView(Optional<HasMetadata> unguarded, Optional<Deployment> standbys, List<Service> services,
        List<BlockedRollout.Blocker> blockers, List<Pod> pods) {
    public static final RolloutView NONE = new RolloutView(Optional.empty(), Optional.empty(), List.of(), List.of(),
            List.of());

    public static boolean isUnschedulable(Pod pod) {
        return pod.getSpec().getNodeName() == null && pod.getStatus() != null && pod.getStatus().getConditions()
                .stream().anyMatch(condition -> "Unschedulable".equals(condition.getReason()));
    }
}

package dev.highlander.controlplane.node.plan;

import io.fabric8.kubernetes.api.model.PodStatus;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * The container actions and the status that one reconciliation of a pod yields.
 *
 * @param actions the actions to perform now
 * @param status the pod's complete status
 * @param again the requeue delay, if any
 * @param finished whether the pod is being deleted and no container is running
 */
public record PodPlan(List<Action> actions, PodStatus status, Optional<Duration> again, boolean finished) {
    /** Computes the plan. A pure function. */
    public static PodPlan decide(PodView observed) {
        PodView view = observed.failedIfInterrupted();
        Lifecycle lifecycle = new Lifecycle(view);
        lifecycle.decide();
        PodStatus status = new PodStatuses(view, lifecycle).status();
        boolean finished = view.pod().getMetadata().getDeletionTimestamp() != null && !lifecycle.lives();
        return new PodPlan(List.copyOf(lifecycle.actions()), status, lifecycle.again(), finished);
    }
}

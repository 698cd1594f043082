package dev.highlander.workloads.pipeline.plan;

import dev.highlander.resources.custom.Phase;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.base.runs.PodFacts;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.List;

/**
 * Holds back what would stop a pod of a paused workload: changes of its spec and its ConfigMaps, and the forced deletion of a pod on a lost node. What is
 * missing is still created, a pod that has ended is replaced, and a suspension is carried out.
 */
final class PausedPlan {
    private PausedPlan() {}

    static Plan of(Snapshot snapshot, Plan plan) {
        boolean suspended = snapshot.rendering().orElseThrow().spec().template().suspend();
        boolean runs = snapshot.observed().pods().stream().anyMatch(pod -> !new PodFacts(pod).finished());
        if (!snapshot.paused() || suspended || !runs || !plan.disturbsPods()) {
            return plan;
        }
        List<Action> rest = plan.actions().stream().filter(action -> !disturbs(action)).toList();
        // One write for each object: the next reconciliation fences what the rest leaves.
        return Plan
                .of(Phase.Pending, Reason.Paused,
                        "it would be changed or replaced, but it is paused; `highlander unpause` ends that")
                .about(plan.subject()).requeue(Plan.RESYNC)
                .with(rest.isEmpty() ? Planner.fence(snapshot.scope(), snapshot.observed().objects()) : rest);
    }

    static boolean disturbs(Action action) {
        return switch (action) {
            case Action.Update _,Action.Recreate _,Action.ForceDelete _ -> true;
            case Action.RecordConfig config -> config.restart();
            case Action.Stop stop -> switch (stop.reason()) {
                case CHANGED, CONFIG_CHANGED -> true;
                case UNWANTED -> !(stop.object() instanceof Pod pod && new PodFacts(pod).finished());
                case FAILED, INTERRUPTED, COMPLETED, CANNOT_START, REBOOTED, SHUT_DOWN, SUSPENDED -> false;
            };
            case Action.Create _,Action.Adopt _,Action.Fence _,Action.Retire _,Action.Orphan _,Action.RecordCopies _,Action.RemoveLegacyFinalizer _ ->
                false;
        };
    }
}

package dev.highlander.workloads.pipeline.plan;

import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.internal.Refusal;
import dev.highlander.resources.internal.UnplacedPrograms;
import dev.highlander.workloads.base.reasons.Reason;

/** Starts and replaces nothing of a workload with a {@link Refusal}. A suspension is carried out, and a process that has ended stays as it is. */
final class RefusedPlan {
    private RefusedPlan() {}

    static Plan of(Snapshot snapshot, Plan plan) {
        String refusal = snapshot.refusal();
        if (refusal.isEmpty() || snapshot.rendering().orElseThrow().spec().template().suspend()) {
            return plan;
        }
        boolean starts = plan.actions().stream().anyMatch(Action.Create.class::isInstance);
        // Only after its adoption does a failed pod show whether its process has ended.
        boolean mayHaveEnded = plan.is(Phase.BackingOff) && plan.is(Reason.Adopting);
        if ((plan.is(Phase.Completed) || plan.is(Phase.Failed) || mayHaveEnded) && !starts) {
            return plan;
        }
        Reason reason = refusal.equals(UnplacedPrograms.REFUSAL.toString())
                ? Reason.NoServerChosen
                : Reason.InvalidSpec;
        return Plan.of(Phase.Refused, reason, refusal).about(snapshot.main()).requeue(Plan.RESYNC)
                .with(Planner.fence(snapshot.scope(), snapshot.observed().objects()));
    }
}

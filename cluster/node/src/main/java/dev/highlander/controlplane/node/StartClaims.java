package dev.highlander.controlplane.node;

import dev.highlander.controlplane.node.plan.Refusal;
import dev.highlander.reconcile.internal.PodNotice;
import dev.highlander.reconcile.internal.StartClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import java.util.Optional;

/** The node's side of {@link StartClaim}, for pods of which no container has been started here. */
final class StartClaims {
    private static final String REASON = "MayHaveStarted";

    private StartClaims() {}

    /** The pod, with a claim if it needs one. Empty if it has changed meanwhile, and may have been withdrawn. */
    static Optional<Pod> claim(Pod pod, PodState work, PodReports reports) {
        if (!StartClaim.isMissing(pod) || pod.isMarkedForDeletion()) {
            return Optional.of(pod);
        }
        PodStatus status = new PodStatusBuilder(pod.getStatus()).build();
        PodNotice.START_CLAIMED.set(status, "by node " + pod.getSpec().getNodeName());
        work.claimSent = true;
        return reports.report(pod, status, work);
    }

    /** Removes the claim if the leader has asked for that, and the program cannot have run. Returns whether the pod must not start. */
    static boolean giveBack(Pod pod, PodState work, PodReports reports) {
        if (StartClaim.isGivenBack(pod)) {
            return true;
        }
        if (StartClaim.isAskedBack(pod) && work.claimSent && !work.programSpawned && !work.machineFault.isEmpty()) {
            work.givenBack = true;
        }
        if (work.givenBack) {
            PodStatus status = new PodStatusBuilder(pod.getStatus()).build();
            PodNotice.START_CLAIMED.set(status, "");
            PodNotice.START_FAILING.set(status, work.machineFault);
            // After a conflict, the pod's newer version brings the reconciler back here.
            var _ = reports.report(pod, status, work);
        }
        return work.givenBack;
    }

    /** Refuses a run that may have started before, although this node has no trace of it. */
    static Optional<Refusal> refusal(Pod pod, PodState work) {
        if (StartClaim.isInDoubt(pod.getMetadata())) {
            return Optional.of(new Refusal(REASON,
                    "the database has lost changes, so the run may have started already, and is not started again"));
        }
        boolean isRun = pod.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> "Job".equals(owner.getKind()));
        if (isRun && StartClaim.isMade(pod) && !work.claimSent) {
            return Optional.of(new Refusal(REASON, "its server went down while it was starting this attempt"));
        }
        return Optional.empty();
    }
}

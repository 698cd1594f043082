package dev.highlander.workloads.pipeline.status;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.resources.custom.Phase;
import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.reasons.Figures;
import dev.highlander.workloads.base.reasons.Finding;
import dev.highlander.workloads.base.reasons.Reason;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.Pod;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** What a Deployment, StatefulSet or CronJob and its pods show, before the plan has its say. */
public record ObjectStatus(Finding finding, Figures figures) {
    /** Of a workload whose main object does not exist. */
    public static final ObjectStatus MISSING = new ObjectStatus(
            new Finding(Phase.Pending, Reason.Creating.name(), "", false, false, false, "", Optional.empty()),
            Figures.ofReplicas(0, 0, 0, ""));

    /** The status. Objects that the plan changes still show the previous generation. */
    public WorkloadStatus status(Snapshot snapshot, Plan plan, Optional<Fault> fault) {
        boolean outdated = plan.phase().isEmpty() && plan.changesObjects();
        return status(plan, fault, outdated ? snapshot.previous().observedGeneration() : snapshot.generation(),
                snapshot.previous(), snapshot.now());
    }

    public WorkloadStatus status(Plan plan, Optional<Fault> fault, long generation, WorkloadStatus previous,
            Instant now) {
        if (plan.is(Reason.Finishing)) {
            // A run may take hours, and nothing is wrong meanwhile.
            return new Finding(Phase.Stopping, Reason.Finishing.name(), plan.message(), finding.active(),
                    finding.ready(), true, "", Optional.empty()).status(figures, generation, previous, now);
        }
        // A suspension explains why nothing runs, but does not undo a failed run.
        Finding found = fault.filter(
                cause -> finding.phase() != Phase.Suspended || cause.reason().equals(Reason.LastRunFailed.name()))
                .map(finding::with).orElse(finding);
        return plan.phase().map(phase -> phase == Phase.Stopping || phase == Phase.Replacing
                ? new Finding(phase, plan.reason().name(), plan.message(), false, false, false, found.error(),
                        Optional.empty())
                // What runs keeps running while it cannot be written.
                : new Finding(phase == Phase.Pending && found.active() ? found.phase() : phase, plan.reason().name(),
                        plan.message(), found.active(),
                        found.ready(), false, plan.message(), Optional.empty()))
                .orElse(found).status(figures, generation, previous, now);
    }

    /** The error of the newest pod that has one, or an empty text. */
    public static String podError(List<Pod> pods, Function<Pod, String> errorOf) {
        return pods.stream().filter(pod -> !pod.isMarkedForDeletion())
                .sorted(Comparator
                        .comparing((Pod pod) -> requireNonNullElse(pod.getMetadata().getCreationTimestamp(), ""))
                        .reversed())
                .map(errorOf)
                .filter(error -> !error.isEmpty()).findFirst().orElse("");
    }
}

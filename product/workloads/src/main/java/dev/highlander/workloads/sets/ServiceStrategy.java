package dev.highlander.workloads.sets;

import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.guard.pod.GuardedPod;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.KindStrategy;
import dev.highlander.workloads.pipeline.plan.ObjectPlanner;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import dev.highlander.workloads.pipeline.status.ReplicaStatus;
import java.util.Map;
import java.util.Optional;

/** Plans the Deployment and the Service; a {@link ServiceSupervisor} admits the pods. */
public final class ServiceStrategy implements KindStrategy {
    @Override
    public Plan plan(Snapshot snapshot) {
        // A guarded pod does not exclude an unguarded one, so a service stops before it gains or loses its guard.
        boolean guarded = snapshot.rendering().flatMap(Rendering::guard).isPresent();
        Optional<String> blockingPod = snapshot.observed().pods().stream()
                .filter(pod -> GuardedPod.isGuarded(pod.getSpec()) != guarded && !new PodFacts(pod).ended()).findFirst()
                .map(pod -> "pod " + pod.getMetadata().getName());
        return ObjectPlanner.plan(snapshot, blockingPod).requeue(ReplicaStatus.untilStalled(snapshot));
    }

    @Override
    public WorkloadStatus status(Snapshot snapshot, Plan plan, Optional<Fault> fault) {
        return ReplicaStatus.of(snapshot, plan, fault);
    }

    @Override
    public Map<String, Object> details(Snapshot snapshot, Plan plan) {
        return ReplicaStatus.details(snapshot.main());
    }
}

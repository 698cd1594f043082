package dev.highlander.workloads.sets;

import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.pipeline.plan.KindStrategy;
import dev.highlander.workloads.pipeline.plan.ObjectPlanner;
import dev.highlander.workloads.pipeline.plan.Plan;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import dev.highlander.workloads.pipeline.status.ReplicaStatus;
import java.util.Map;
import java.util.Optional;

/** Plans the StatefulSet and its Service; a {@link PersistentSupervisor} repairs pods and claims. */
public final class PersistentStrategy implements KindStrategy {
    @Override
    public Plan plan(Snapshot snapshot) {
        return ObjectPlanner.plan(snapshot, Optional.empty()).requeue(ReplicaStatus.untilStalled(snapshot));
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

package dev.highlander.workloads.pipeline.plan;

import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.base.reasons.Fault;
import java.util.Map;
import java.util.Optional;

/** What differs between the kinds of workload. Pure. */
public interface KindStrategy {
    /** The plan for a workload whose desired state is present. */
    Plan plan(Snapshot snapshot);

    /** For a workload that has left the config file: the plan while its work goes on; empty once its objects may go. */
    default Optional<Plan> finish(Snapshot snapshot) {
        return Optional.empty();
    }

    /** The status, with a fault that only live reads could find. */
    WorkloadStatus status(Snapshot snapshot, Plan plan, Optional<Fault> fault);

    /** The kind's own fields in the console's API. */
    Map<String, Object> details(Snapshot snapshot, Plan plan);
}

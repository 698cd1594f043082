package dev.highlander.workloads.internal.plan;

import dev.highlander.resources.custom.WorkloadStatus;
import dev.highlander.workloads.internal.LeaderContext;
import dev.highlander.workloads.internal.snapshot.Snapshot;
import dev.highlander.workloads.report.Fault;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** What differs between the kinds of workload. All but {@link #supervise} is pure. */
public interface KindStrategy {
    /** The plan for a workload whose desired state is present. */
    Plan plan(Snapshot snapshot);

    /** The status, with a fault that only {@link #supervise} could find. */
    WorkloadStatus status(Snapshot snapshot, Plan plan, Optional<Fault> fault);

    /** The kind's own fields in the console's API. */
    Map<String, Object> details(Snapshot snapshot, Plan plan);

    /**
     * Does the work that must rest on live reads instead of the cache. It starts from the main object, not from the spec, so it goes on while the spec
     * is invalid.
     */
    default Supervision supervise(Snapshot snapshot, HasMetadata main, LeaderContext leader) {
        return Supervision.NONE;
    }

    /** The result of {@link #supervise}. */
    record Supervision(Optional<Fault> fault, Optional<Duration> requeueAfter) {
        public static final Supervision NONE = new Supervision(Optional.empty(), Optional.empty());
    }
}

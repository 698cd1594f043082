package dev.highlander.workloads.internal;

import dev.highlander.reconcile.Events;
import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.Authority;
import dev.highlander.workloads.internal.apply.ApiReader;
import dev.highlander.workloads.internal.apply.ApiWriter;
import dev.highlander.workloads.internal.apply.EventRecorder;
import dev.highlander.workloads.internal.cache.WorkloadMemory;
import dev.highlander.workloads.internal.plan.ObjectPlanner;
import dev.highlander.workloads.report.Fault;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * The components that exist only while a controller leads.
 *
 * @param memory for state that must not outlive the term
 * @param checkedVersions see {@link #checkOnce}
 */
public record LeaderContext(ControllerContext controller, ApiWriter api, ApiReader reader, EventRecorder events,
        WorkloadMemory memory,
        Map<WorkloadKey, String> checkedVersions) {
    static LeaderContext of(ControllerContext controller, Authority authority, Events events) {
        WorkloadMemory memory = new WorkloadMemory();
        return new LeaderContext(controller, new ApiWriter(controller.client, authority, controller.settings),
                new ApiReader(controller.client),
                new EventRecorder(events), memory, memory.newMap());
    }

    /** Runs a check that costs requests, unless it has passed for this version of the workload's main object. */
    public Optional<Fault> checkOnce(WorkloadKey key, HasMetadata main, Supplier<Optional<Fault>> check) {
        String version = main.getMetadata().getUid() + ObjectPlanner.version(main);
        Optional<Fault> fault = version.equals(checkedVersions.get(key)) ? Optional.empty() : check.get();
        if (fault.isEmpty()) {
            checkedVersions.put(key, version);
        }
        return fault;
    }
}

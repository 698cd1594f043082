package dev.highlander.workloads.pipeline.apply;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.workloads.base.api.WorkloadMemory;
import dev.highlander.workloads.base.reasons.Fault;
import dev.highlander.workloads.pipeline.plan.Tracker;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Runs a check that costs requests until it has passed for the present version of a workload's main object. */
public final class VersionCheck {
    private final Map<WorkloadKey, String> passed;

    public VersionCheck(WorkloadMemory memory) {
        this.passed = memory.newMap();
    }

    public Optional<Fault> run(WorkloadKey key, HasMetadata main, Supplier<Optional<Fault>> check) {
        String version = main.getMetadata().getUid() + Tracker.version(main);
        Optional<Fault> fault = version.equals(passed.get(key)) ? Optional.empty() : check.get();
        if (fault.isEmpty()) {
            passed.put(key, version);
        }
        return fault;
    }
}

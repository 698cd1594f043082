package dev.highlander.workloads.controller;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.WorkloadKind;
import dev.highlander.resources.internal.Copies;
import dev.highlander.workloads.base.runs.PodFacts;
import dev.highlander.workloads.pipeline.cache.InformerCache;
import dev.highlander.workloads.pipeline.desired.DesiredStates;
import dev.highlander.workloads.pipeline.desired.Rendering;
import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;

/** Finds what an entry ran before its {@code copies} were lowered, added or taken out. It reads pods, because the leader may not have acted yet. */
public record RemovedCopies(InformerCache cache, DesiredStates desired) {
    /** The names of those that may still run; none unless the workload is a suspended process. */
    public List<String> of(Snapshot snapshot) {
        WorkloadKey key = snapshot.key();
        Rendering rendering = snapshot.rendering().orElse(null);
        if (key.kind() != WorkloadKind.PROCESS || rendering == null || !rendering.spec().template().suspend()) {
            return List.of();
        }
        String entry = rendering.spec().template().labels().getOrDefault(Copies.LABEL, key.name());
        List<String> names = new ArrayList<>();
        for (int number = 0; number <= Copies.MAX; number++) {
            String name = number == 0 ? entry : Copies.name(entry, number);
            WorkloadKey other = new WorkloadKey(key.kind(), key.namespace(), name);
            if (cache.podsOf(other).stream().anyMatch(pod -> runsEntry(pod, name, entry))
                    && !desired.isDeclared(other)) {
                names.add(name);
            }
        }
        return List.copyOf(names);
    }

    /** It is its label that makes a workload a copy, because any may be called {@code worker-2}. */
    private boolean runsEntry(Pod pod, String workload, String entry) {
        PodFacts facts = new PodFacts(pod);
        return cache.hasOwnTenantLabel(pod) && !facts.ended()
                && (workload.equals(entry) || facts.label(Copies.LABEL).equals(entry));
    }
}

package dev.highlander.resources;

import java.util.Optional;

/**
 * A declared workload.
 *
 * @param key its identity
 * @param origin where it is declared
 * @param spec its desired state; with a reference, an optional fallback for when that resource does not exist
 * @param reference the custom resource that holds the spec, if the entry names one
 */
public record Workload(WorkloadKey key, Origin origin, Optional<WorkloadSpec> spec,
        Optional<ResourceReference> reference) {
    public Workload {
        if (spec.isEmpty() && reference.isEmpty()) {
            throw new IllegalArgumentException(key + " must have a spec or a reference to one");
        }
    }

    /** Returns a workload with a spec of its own. */
    public static Workload of(WorkloadKey key, Origin origin, WorkloadSpec spec) {
        return new Workload(key, origin, Optional.of(spec), Optional.empty());
    }
}

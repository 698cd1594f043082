package dev.highlander.workloads;

import dev.highlander.resources.WorkloadKey;
import dev.highlander.resources.custom.WorkloadResource;
import dev.highlander.resources.custom.WorkloadStatus;
import java.time.Instant;
import java.util.Optional;

/**
 * A workload seen from all sides.
 *
 * @param resource the custom resource of the key, whether it or the config file is followed
 * @param wantedByResource whether the custom resource is followed
 * @param clash the place in the config file that is followed instead of the custom resource, if there are both
 * @param origin who wants it, for people; empty if nobody does
 * @param previous what was last said of it
 */
record Snapshot(WorkloadKey key, Plan plan, Optional<WorkloadResource> resource, boolean wantedByResource,
        Optional<String> clash, String origin, WorkloadStatus previous) {
    /** The custom resource that owns what is made, if one does. */
    Optional<WorkloadResource> owner() {
        return wantedByResource ? resource : Optional.empty();
    }

    long generation() {
        return resource.filter(_ -> clash.isEmpty()).map(own -> own.getMetadata().getGeneration()).orElse(0L);
    }

    /** How it stands, if the plan is carried out. */
    WorkloadStatus status(Instant now) {
        return plan.status(generation(), previous, now);
    }
}

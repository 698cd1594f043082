package dev.highlander.workloads.base.objects;

import dev.highlander.resources.WorkloadKey;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Optional;

/**
 * Where the events of a workload are recorded.
 *
 * @param owner its custom resource, which gets every event
 * @param main the object that gets an event for which there is no other
 */
public record EventSubject(WorkloadKey key, Optional<HasMetadata> owner, Optional<HasMetadata> main) {}

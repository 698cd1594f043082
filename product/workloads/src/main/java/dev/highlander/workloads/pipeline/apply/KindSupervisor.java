package dev.highlander.workloads.pipeline.apply;

import dev.highlander.workloads.pipeline.plan.Snapshot;
import io.fabric8.kubernetes.api.model.HasMetadata;

/**
 * The work of one kind that must rest on live reads instead of the cache. It starts from the main object, not from the spec, so it goes on while the spec
 * is invalid. One for each term; thread-safe for different workloads.
 */
public interface KindSupervisor {
    /** Does what is due. */
    Supervision supervise(Snapshot snapshot, HasMetadata main);
}

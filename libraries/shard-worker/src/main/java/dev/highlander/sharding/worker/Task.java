package dev.highlander.sharding.worker;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseName;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.time.Duration;

/**
 * One attempt to process an object.
 *
 * @param object the cached object; shared, so do not modify it
 * @param lease the name of the lease that the epoch belongs to, one per slot
 * @param epoch the fencing token to pass to external systems; higher than that of any earlier owner
 * @param shard the name of the worker's shard
 * @param attempt the attempt number, starting at 1
 * @param longest the timeout after which the task is interrupted
 */
public record Task(GenericKubernetesResource object, LeaseName lease, Epoch epoch, String shard, int attempt,
        Duration longest) {
    /** Returns {@code kind/namespace/name}, for display. */
    public String name() {
        String namespace = object.getMetadata().getNamespace();
        return object.getKind() + "/" + (namespace == null ? "" : namespace + "/") + object.getMetadata().getName();
    }
}

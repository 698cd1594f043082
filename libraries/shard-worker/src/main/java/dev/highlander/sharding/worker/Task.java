package dev.highlander.sharding.worker;

import dev.highlander.ownership.Epoch;
import dev.highlander.ownership.LeaseName;
import io.fabric8.kubernetes.api.model.GenericKubernetesResource;
import java.time.Duration;

/**
 * One object to be worked on.
 *
 * @param object as it was last seen here; shared, so not to be changed
 * @param lease what the epoch belongs to: the object's part of the ring
 * @param epoch higher than that of anybody who owned the object before; to be shown to what is acted upon
 * @param shard for which this is done
 * @param attempt which try this is, from 1
 * @param longest how long it may take before it is interrupted
 */
public record Task(GenericKubernetesResource object, LeaseName lease, Epoch epoch, String shard, int attempt,
        Duration longest) {
    /** {@code kind/namespace/name}, for people. */
    public String name() {
        String namespace = object.getMetadata().getNamespace();
        return object.getKind() + "/" + (namespace == null ? "" : namespace + "/") + object.getMetadata().getName();
    }
}

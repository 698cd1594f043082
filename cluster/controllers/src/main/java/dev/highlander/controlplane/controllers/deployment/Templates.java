package dev.highlander.controlplane.controllers.deployment;

import static java.util.Objects.requireNonNullElse;

import dev.highlander.controlplane.controllers.owned.ContentHash;
import dev.highlander.controlplane.controllers.owned.Counts;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpecBuilder;
import org.jspecify.annotations.Nullable;

/**
 * Compares pod templates and computes their {@code pod-template-hash}.
 *
 * <p>The hash only provides a deterministic name. Templates are always compared by content.
 */
final class Templates {
    /** The label that keeps the pods of a deployment's replica sets apart. */
    static final String HASH = "pod-template-hash";

    private Templates() {}

    /** Whether the templates are equal, ignoring the hash label. */
    static boolean same(PodTemplateSpec one, PodTemplateSpec other) {
        return one.getSpec().equals(other.getSpec()) && withoutHash(one).equals(withoutHash(other));
    }

    /** The template without the hash. */
    static PodTemplateSpec plain(PodTemplateSpec template) {
        return new PodTemplateSpecBuilder(template).withMetadata(withoutHash(template)).build();
    }

    private static ObjectMeta withoutHash(PodTemplateSpec template) {
        ObjectMeta metadata = requireNonNullElse(template.getMetadata(), new ObjectMeta());
        return metadata.getLabels() == null || !metadata.getLabels().containsKey(HASH)
                ? metadata
                : new ObjectMetaBuilder(metadata).removeFromLabels(HASH).build();
    }

    /**
     * Returns a ten-character hash of the template and the collision count.
     *
     * @param collisions the collisionCount; null means 0
     */
    static String hash(PodTemplateSpec template, @Nullable Integer collisions) {
        return ContentHash.of(plain(template), Counts.of(collisions));
    }
}

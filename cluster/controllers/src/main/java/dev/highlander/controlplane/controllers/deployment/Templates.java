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
 * Pod templates, and the hash by which the replica sets of a deployment are told apart.
 *
 * <p>The hash only makes a name that is the same when it is made again. Whether a replica set has a template is asked of the template.
 */
final class Templates {
    /** The label that keeps the pods of a deployment's replica sets apart. */
    static final String HASH = "pod-template-hash";

    private Templates() {}

    /** Whether both make the same pods, but for the hash. */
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
     * Ten characters that depend on nothing but what the template says, and on how often its name was found taken.
     *
     * @param collisions null or 0 for never
     */
    static String hash(PodTemplateSpec template, @Nullable Integer collisions) {
        return ContentHash.of(plain(template), Counts.of(collisions));
    }
}
